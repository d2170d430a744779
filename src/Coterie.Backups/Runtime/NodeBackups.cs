using Coterie.Backups.Context;
using Coterie.Backups.Dynamo;
using Coterie.Backups.Restores;
using Coterie.Backups.Verification;
using Coterie.Backups.Writing;
using Coterie.Host.Backups;
using Coterie.Model.Messages;

namespace Coterie.Backups.Runtime;

/// <summary>
/// Owns all of a node's components that use object stores: its steps in backups and restores, the schedules, and the backups of DynamoDB's
/// API.
/// </summary>
public sealed class NodeBackups : IAsyncDisposable
{
    private readonly PartJobs _parts;
    private readonly RestoreWorker _worker;
    private readonly LastBackupCheck _lastBackup;

    internal NodeBackups(BackupContext context)
    {
        Context = context;
        _parts = new PartJobs(context);
        _worker = new RestoreWorker(context);
        _lastBackup = new LastBackupCheck(context);
        Service = new BackupService(context);
        if (context.Options.To is { } address)
        {
            Tables = new ClusterBackups(context, address, Service, NewRestore);
            var verifies = context.Options.IsScheduled && context.Options.VerifyWithin > TimeSpan.Zero;
            Loops = [new BackupSchedule(context, Service), .. verifies ? [new VerifySchedule(context)] : Array.Empty<BackgroundLoop>()];
        }
    }

    /// <summary>The paths of the steps that nodes request from each other. See docs/formats.md.</summary>
    internal static IReadOnlyList<string> StepPaths { get; } =
    [
        PartJobs.CheckPath, PartJobs.CommitPath, PartJobs.HoldPath, PartJobs.KeepPath, PartJobs.PartPath, PendingBackups.Path,
        BackupTurn.Path, RestoreWorker.SlicePath,
    ];

    internal BackupContext Context { get; }

    internal BackupService Service { get; }

    /// <summary>The backups of DynamoDB's API. Null without <c>Backup:To</c>.</summary>
    internal ClusterBackups? Tables { get; }

    /// <summary>The loops for scheduled backups and verification. The node starts them once it is serving.</summary>
    internal IReadOnlyList<BackgroundLoop> Loops { get; } = [];

    /// <inheritdoc cref="LastBackupCheck"/>
    public Task CheckLastAsync() => _lastBackup.RunAsync();

    /// <summary>Aborts any running backup, and this node's share of any restore.</summary>
    public async ValueTask DisposeAsync()
    {
        _lastBackup.Dispose();
        foreach (var loop in Loops)
        {
            await loop.DisposeAsync();
        }

        await (Tables?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _worker.DisposeAsync();
        await _parts.DisposeAsync();
    }

    /// <summary>Answers a request at one of the <see cref="StepPaths"/>, or for the progress of a part.</summary>
    /// <param name="node">Null while the node starts.</param>
    internal static async ValueTask<NodeQuestionReply> AnswerAsync(NodeBackups? node, NodeQuestion question) => question.Path switch
    {
        PendingBackups.Path => node?.Tables?.Pending.Answer() ?? NodeQuestionReply.Line(404, "this node creates no backups of tables"),
        _ when node is null => NodeQuestionReply.Line(503, "not ready: this node is not serving yet"),
        BackupTurn.Path => node.Service.Turn.Answer(),
        RestoreWorker.SlicePath => await node._worker.AnswerAsync(question.Body),
        _ => await node._parts.AnswerAsync(question),
    };

    /// <summary>Returns the progress of the part that this node is writing, or has written last.</summary>
    internal NodeQuestionReply FollowPart(string id) => _parts.Follow(id);

    internal RestoreRun NewRestore(RestoreRequest request) => new(request, Context, _worker);
}
