using System.Text.Json;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;

namespace Coterie.Backups.Restores;

/// <summary>The nodes that can work for a restore, as its contact node sees them.</summary>
internal interface IRestoreTeam
{
    /// <summary>The nodes that may get a slice now, in a stable order. The contact node is always among them.</summary>
    IReadOnlyList<NodeId> Members { get; }

    bool IsHealthy(NodeId worker);

    string LabelOf(NodeId worker);

    /// <summary>Sends a <see cref="SliceOrder"/>. If the worker does not answer, the result is a failure.</summary>
    Task<SliceProgress> OrderAsync(NodeId worker, Slice? slice, CancellationToken cancellationToken);
}

internal sealed class RestoreTeam(BackupContext node, RestoreWorker local, RestoreSource source, IReadOnlyList<BackupPart> parts)
    : IRestoreTeam
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    public IReadOnlyList<NodeId> Members =>
    [
        node.Self,
        .. node.MembersOfAddress.Where(other => other != node.Self && IsHealthy(other)),
    ];

    public bool IsHealthy(NodeId worker) => node.Liveness.IsHealthy(worker);

    public string LabelOf(NodeId worker) => node.Metadata.Nodes.GetValueOrDefault(worker)?.Label ?? worker.ToString();

    public async Task<SliceProgress> OrderAsync(NodeId worker, Slice? slice, CancellationToken cancellationToken)
    {
        var order = new SliceOrder(source, slice, node.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var timeout = slice is null ? EndTimeout : Timeout;
        if (worker == node.Self)
        {
            var following = local.FollowAsync(order, parts);
            await Task.WhenAny(slice is null ? following.WaitAsync(timeout, node.Time, cancellationToken) : following);
            return following.IsCompleted ? await following : SliceProgress.Failed("it does not stop");
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(order, SliceJson.Default.SliceOrder);
        if (body.Length > Limits.NodeQuestionBytesMax)
        {
            return SliceProgress.Failed("the backup's address is too long to send");
        }

        var answer = await node.AskAsync(worker, RestoreWorker.SlicePath, body, timeout, cancellationToken);
        return answer.Status == 200
            ? JsonSerializer.Deserialize(answer.Text, SliceJson.Default.SliceProgress)!
            : SliceProgress.Failed(answer.Text.Trim());
    }
}
