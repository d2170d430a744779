using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Threading;

namespace Coterie.Host.Backups;

/// <summary>Coordinates one cluster backup: requests each member's part, then reports which ranges are missing.</summary>
/// <param name="ask">Sends a request (path, body, timeout) to a member, which may be this node.</param>
internal sealed class BackupRun(BackupRequest request, Func<ClusterMetadata> metadata, Func<NodeId, string, ReadOnlyMemory<byte>, TimeSpan, ValueTask<AdminAnswer>> ask, TimeProvider time)
{
    private const int FailedPollsMax = 10;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>The timeout for deleting old parts, which may have many files.</summary>
    private static readonly TimeSpan KeepTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly TrackedLock _lock = new();
    private readonly SortedDictionary<NodeId, (NodeInfo Node, PartProgress Part)> _parts = [];
    private IReadOnlyList<RangeGap> _gaps = [];
    private bool _isDone;

    public BackupProgress Progress
    {
        get
        {
            using (_lock.Enter())
            {
                return new BackupProgress(
                    request.Name,
                    _isDone,
                    [.. _parts.Values.Select(static one => new NodeBackup(one.Node.CqlAddress.ToString(), one.Part.Done, one.Part.Problem, one.Part.BytesLinked, one.Part.BytesCopied))],
                    _gaps);
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Yield first: the caller holds a lock, and messages must not be sent while a lock is held.
        await Task.Yield();
        try
        {
            var before = metadata();
            var members = before.Nodes;
            foreach (var node in members.Values)
            {
                Set(node, new PartProgress(false, null, 0, 0, []));
            }

            // All members pause their sweeps before any member copies its store, so that the copies are consistent: see Sweeps.Hold.
            await Task.WhenAll(members.Values.Select(HoldAsync));
            await Task.WhenAll(members.Values.Where(IsUnderWay).Select(node => TakeAsync(node, cancellationToken)));
            var after = metadata();
            var kept = new BackupPlacement(after);
            var gaps = BackupCoverage.GapsOf(
                [new BackupPlacement(before), kept],
                after,
                after.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values),
                (node, table, end) => IsThere(node, table, end) && kept.Has(node, table.Keyspace, end));
            if (gaps.Count == 0 && request.Keep is not null)
            {
                await Task.WhenAll(members.Values.Select(KeepAsync));
            }

            using (_lock.Enter())
            {
                _gaps = gaps;
            }
        }
        finally
        {
            using (_lock.Enter())
            {
                _isDone = true;
            }
        }
    }

    private async Task HoldAsync(NodeInfo node)
    {
        var (_, problem) = await AskAsync(node, PartJobs.HoldPath, BackupJson.Default.RunBegun, MaxWait);
        if (problem is not null)
        {
            Fail(node, problem);
        }
    }

    private async Task TakeAsync(NodeInfo node, CancellationToken cancellationToken)
    {
        var (begun, problem) = await AskAsync(node, PartJobs.PartPath, BackupJson.Default.RunBegun, MaxWait);
        var silences = 0;
        while (begun is not null && silences < FailedPollsMax)
        {
            await Task.Delay(Pause, time, cancellationToken);
            (var part, problem) = await AskAsync(node, $"{PartJobs.PartPath}/{begun.Id}", BackupJson.Default.PartProgress, MaxWait, isQuestion: true);
            silences = part is null ? silences + 1 : 0;
            if (part is not null)
            {
                Set(node, part);
                if (part.Done)
                {
                    return;
                }
            }
        }

        Fail(node, problem ?? "it does not answer");
    }

    private async Task KeepAsync(NodeInfo node)
    {
        var (_, problem) = await AskAsync(node, PartJobs.KeepPath, BackupJson.Default.RunBegun, KeepTimeout);
        if (problem is not null && Part(node.Id) is { Problem: null } part)
        {
            Set(node, part with { Problem = $"its part is there, but older ones could not be removed: {problem}" });
        }
    }

    private async Task<(T? Answer, string? Problem)> AskAsync<T>(NodeInfo node, string path, JsonTypeInfo<T> type, TimeSpan maxWait, bool isQuestion = false)
        where T : class
    {
        var body = isQuestion ? [] : JsonSerializer.SerializeToUtf8Bytes(request, BackupJson.Default.BackupRequest);
        var answer = await ask(node.Id, path, body, maxWait);
        return answer.Status == 200 ? (JsonSerializer.Deserialize(answer.Body, type), null) : (null, answer.Body.Trim());
    }

    private bool IsUnderWay(NodeInfo node) => Part(node.Id) is { Done: false };

    private bool IsThere(NodeId node, TableSchema table, Token end) =>
        Part(node) is { Done: true, Problem: null } part && !part.Lacks.Any(lacking => lacking.Has(table.Keyspace, table.Name, end));

    private PartProgress? Part(NodeId node)
    {
        using (_lock.Enter())
        {
            return _parts.TryGetValue(node, out var known) ? known.Part : null;
        }
    }

    private void Fail(NodeInfo node, string problem) => Set(node, new PartProgress(true, problem, 0, 0, []));

    private void Set(NodeInfo node, PartProgress part)
    {
        using (_lock.Enter())
        {
            _parts[node.Id] = (node, part);
        }
    }
}
