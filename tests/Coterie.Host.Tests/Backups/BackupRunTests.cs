using System.Collections.Concurrent;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Backups.Writing;
using Coterie.Host.Backups;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Processes.Fixtures;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests the coordinator of a backup, with three members whose steps fail or hang.</summary>
public sealed class BackupRunTests
{
    private static readonly BackupStep Scheduled = new("s3://b", "one", Keep: 1, BackupKind.Scheduled);

    private readonly FakeTimeProvider _time = new();
    private readonly FakeCluster _cluster = new();

    [Theory]
    [InlineData(BackupTurn.Path, 3)]
    [InlineData(PartJobs.CheckPath, 2)]
    [InlineData(PartJobs.HoldPath, 2)]
    [InlineData(PartJobs.PartPath, 2)]
    [InlineData(FakeCluster.Poll, 2)]
    [InlineData(PartJobs.CommitPath, 2)]
    [InlineData(PartJobs.KeepPath, 3)]
    public async Task A_backup_is_complete_whichever_step_of_one_node_fails(string failing, int parts)
    {
        _cluster.Fault = (node, path) => node == Members.Id(2) && path == failing ? NodeQuestionReply.Line(504, "timeout") : null;

        var manifest = (await RunAsync(Scheduled)).Manifest!;

        Assert.Equal((true, parts), (manifest.Complete, manifest.Parts.Count));
    }

    [Theory]
    [InlineData(false, "takes much longer")]
    [InlineData(true, "makes no progress")]
    public async Task A_slow_or_hung_upload_of_one_node_does_not_hold_up_the_backup(bool hangs, string problem)
    {
        var bytes = 0;
        _cluster.Fault = (node, path) => node == Members.Id(2) && path == FakeCluster.Poll
            ? NodeQuestionReply.Json(new PartProgress(false, null, 0, hangs ? 0 : ++bytes, []), BackupJson.Default.PartProgress)
            : null;

        var run = await RunAsync(hangs ? Scheduled with { Kind = BackupKind.Manual } : Scheduled);

        Assert.True(run.Manifest!.Complete);
        Assert.Contains(problem, run.Progress.Nodes[1].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_without_its_manifest_is_incomplete_and_purges_nothing()
    {
        // The first three requests only confirm the parts.
        var commits = 0;
        _cluster.Fault = (_, path) => path == PartJobs.CommitPath && ++commits > 3 ? NodeQuestionReply.Line(409, "503") : null;

        Assert.NotEmpty((await RunAsync(Scheduled)).Progress.Gaps);
        Assert.DoesNotContain(_cluster.Requests, static request => request.Path == PartJobs.KeepPath);
    }

    [Fact]
    public async Task Parts_that_vanish_before_the_manifest_do_not_count()
    {
        _cluster.Fault = static (node, path) =>
            path == PartJobs.CommitPath && node != Members.Id(3) ? NodeQuestionReply.Line(409, "gone") : null;

        Assert.False((await RunAsync(Scheduled)).Manifest!.Complete);
    }

    [Fact]
    public async Task Retention_also_runs_if_the_store_is_too_full_for_any_part()
    {
        _cluster.Fault = static (_, path) => path == PartJobs.PartPath ? NodeQuestionReply.Line(409, "full") : null;

        Assert.Null((await RunAsync(Scheduled)).Manifest);
        Assert.Contains(_cluster.Requests, static request => request.Path == PartJobs.KeepPath);
    }

    [Fact]
    public async Task A_backup_is_ordered_after_one_from_the_future()
    {
        var future = new BackupChecked(long.MaxValue / 2, Exists: false);
        _cluster.Fault = (_, path) => path == PartJobs.CheckPath ? NodeQuestionReply.Json(future, PartJson.Default.BackupChecked) : null;

        Assert.Equal(future.Sequence + 1, (await RunAsync(Scheduled)).Manifest!.Sequence);
    }

    [Fact]
    public async Task A_backup_does_not_begin_while_another_node_coordinates_one()
    {
        var other = new BackupTurn(new FakeCluster());
        _cluster.Fault = (_, path) => path == BackupTurn.Path ? other.Answer() : null;
        var own = new BackupTurn(_cluster);

        Assert.True(await other.TryTakeAsync(_cluster.Metadata.Nodes.Keys, CancellationToken.None));
        Assert.False(await own.TryTakeAsync(_cluster.Metadata.Nodes.Keys, CancellationToken.None));
        other.Release();
        Assert.True(await own.TryTakeAsync(_cluster.Metadata.Nodes.Keys, CancellationToken.None));
    }

    private async Task<BackupRun> RunAsync(BackupStep step)
    {
        var run = new BackupRun(step, _cluster, new BackupTurn(_cluster), _time) { WaitsForAll = step.Kind == BackupKind.Manual };
        var running = run.RunAsync(TestContext.Current.CancellationToken);

        // Time passes only while the coordinator waits for node 2 alone, so the other nodes are never late.
        _time.Advance(TimeSpan.FromSeconds(1));
        await Until.TrueAsync("the backup has ended", () =>
        {
            var isFaulty = _cluster.Fault(Members.Id(2), FakeCluster.Poll) is not null;
            _time.Advance(isFaulty && run.Progress.Nodes is [{ Done: true }, _, { Done: true }] ? TimeSpan.FromMinutes(1) : TimeSpan.Zero);
            return running.IsCompleted;
        });
        await running;
        return run;
    }

    private sealed class FakeCluster : IBackupCluster
    {
        public const string Poll = PartJobs.PartPath + "/id";

        public Func<NodeId, string, NodeQuestionReply?> Fault { get; set; } = static (_, _) => null;

        public ConcurrentQueue<(string Path, byte[] Body)> Requests { get; } = [];

        public NodeId Self => Members.Id(1);

        public ClusterMetadata Metadata { get; } = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3)).WithShop(3, default, "t");

        public Task CatchUpAsync() => Task.CompletedTask;

        public bool IsAlive(NodeId member) => true;

        public TimeSpan RandomPartOf(TimeSpan time) => time / 2;

        public ValueTask<NodeQuestionReply> AskAsync(
            NodeId member, string path, byte[] body, TimeSpan timeout, CancellationToken cancellationToken)
        {
            Requests.Enqueue((path, body));
            return new(Fault(member, path) ?? path switch
            {
                PartJobs.CheckPath => NodeQuestionReply.Json(new BackupChecked(0, Exists: false), PartJson.Default.BackupChecked),
                Poll => NodeQuestionReply.Json(new PartProgress(true, null, 1, 1, []), BackupJson.Default.PartProgress),
                _ => NodeQuestionReply.Json(new RunBegun("id"), BackupJson.Default.RunBegun),
            });
        }
    }
}
