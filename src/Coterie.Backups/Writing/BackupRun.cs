using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Backups.Catalog;
using Coterie.Backups.Context;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Backups.Writing;

/// <summary>Coordinates one backup through the members' <see cref="PartJobs"/>. It never uses the store itself.</summary>
internal sealed class BackupRun(BackupStep step, IBackupCluster cluster, BackupTurn turn, TimeProvider time)
{
    /// <summary>A part that makes no progress for this long has failed.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The least time that a backup waits for the remaining parts once it has enough to be complete. If it took longer than this to become
    /// complete, it waits that long again.
    /// </summary>
    public static readonly TimeSpan LateWaitMin = TimeSpan.FromSeconds(15);

    private const int FailedPollsMax = 10;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckTimeout = PartJobs.CheckTimeout + MaxWait;
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<NodeId, (NodeInfo Node, PartProgress Part)> _parts = [];

    // Null until the backup has ended.
    private volatile IReadOnlyList<RangeGap>? _gaps;
    private volatile IReadOnlyList<string>? _missingDatacenters;
    private CancellationToken _stopping;

    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>True to wait for every part that makes progress, however long it takes.</summary>
    public bool WaitsForAll { get; init; }

    /// <summary>The manifest, once it is stored. It stays null if the backup fails.</summary>
    public BackupManifest? Manifest { get; private set; }

    public BackupProgress Progress
    {
        get
        {
            var gaps = _gaps;
            var nodes =
                from one in _parts.Values
                orderby one.Node.Id
                let part = one.Part
                select new NodeBackup(one.Node.CqlAddress.ToString(), part.Done, part.Problem, part.BytesLinked, part.BytesCopied)
                {
                    Bytes = part.Bytes,
                };
            return new BackupProgress(step.Name, gaps is not null, [.. nodes], gaps ?? [])
            {
                MissingDatacenters = _missingDatacenters,
                Datacenter = step.Datacenter,
            };
        }
    }

    /// <summary>Waits until no other backup runs in the cluster, and makes this one.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!await TryRunAsync(cancellationToken))
        {
            await Task.Delay(PauseMin + cluster.RandomPartOf(PauseMax), time, cancellationToken);
        }
    }

    /// <returns>False if another backup runs in the cluster.</returns>
    public async Task<bool> TryRunAsync(CancellationToken cancellationToken)
    {
        _stopping = cancellationToken;
        if (!await turn.TryTakeAsync(MembersIn(cluster.Metadata).Select(static node => node.Id), cancellationToken))
        {
            return false;
        }

        await cluster.CatchUpAsync();
        var before = cluster.Metadata;
        IReadOnlyList<RangeGap> gaps;
        try
        {
            gaps = await BackUpAsync(before);
        }
        catch (Exception exception)
        {
            // Whatever failed, the backup must not be reported as complete.
            FailAll(MembersIn(before), exception is OperationCanceledException ? "the coordinating node is stopping" : exception.Message);
            gaps = GapsSince(before);
        }
        finally
        {
            turn.Release();
        }

        _gaps = gaps;
        return true;
    }

    private async Task<IReadOnlyList<RangeGap>> BackUpAsync(ClusterMetadata before)
    {
        var began = time.GetUtcNow();
        foreach (var node in MembersIn(before))
        {
            _parts[node.Id] = (node, new PartProgress(false, null, 0, 0, []));
        }

        var highest = await CheckAsync();
        var reached = UnderWay();

        // All members pause their sweeps before any member copies its store, so that the copies are consistent: see Sweeps.Hold.
        await Task.WhenAll(reached.Select(node => RequireAsync(node, PartJobs.HoldPath, BackupJson.Default.RunBegun, MaxWait)));
        await TakePartsAsync(before);
        var checksums = await ConfirmPartsAsync();
        await cluster.CatchUpAsync();
        CheckNothingWasReplaced(before);
        CheckNothingWasUndropped(before);

        var (gaps, written) = (GapsSince(before), Written());
        var missing = gaps.Count == 0 ? JudgeSince(before, BackupCoverage.MissingDatacentersOf) : [];
        _missingDatacenters = missing.Count > 0 ? missing : null;
        if (written.Count > 0 && step.Kind is { } kind)
        {
            var manifest = new BackupManifest(
                step.Name, before.ClusterId.ToString(), kind, Math.Max(began.ToUnixTimeMilliseconds(), highest + 1), began,
                time.GetUtcNow(),
                Complete: gaps.Count == 0,
                [.. written.Select(static node => node.Id.ToString())],
                written.Sum(node => _parts[node.Id].Part.BytesLinked + _parts[node.Id].Part.BytesCopied),
                Labels)
            {
                Checksums = checksums,
                MissingDatacenters = _missingDatacenters,
                Datacenter = step.Datacenter,
            };
            await CommitAsync(written, manifest);
        }

        // Purge on one node first, and then on the others. If the nodes share a store, the others have little left to delete.
        var purge = (gaps.Count == 0 && written.Count > 0) || step.Kind == BackupKind.Scheduled ? step : step with { Keep = null };
        if (written.Union(reached).ToList() is [var first, .. var others])
        {
            await PurgeAsync(first, purge);
            await Task.WhenAll(others.Select(node => PurgeAsync(node, purge)));
        }

        return gaps;
    }

    /// <summary>
    /// Fails the backup if a restore has replaced a table meanwhile, because the parts would have neither the old nor the new table in
    /// full.
    /// </summary>
    private void CheckNothingWasReplaced(ClusterMetadata before)
    {
        var replaced = RestoreMark.TablesOf(cluster.Metadata).FirstOrDefault(table =>
            RestoreMark.WasUnfinished(table, before) && before.Table(table.Keyspace, table.Name) is { } old && !RestoreMark.IsFilling(old));
        if (replaced is not null)
        {
            throw new BackupException($"a restore replaced {replaced.Keyspace}.{replaced.Name} while the backup was taken");
        }
    }

    /// <summary>Fails the backup if a dropped table was brought back meanwhile, because no part has checked that it has its rows.</summary>
    private void CheckNothingWasUndropped(ClusterMetadata before)
    {
        var dropped = DroppedThing.AllOf(before).SelectMany(static one => one.Tables).Select(static table => table.StorageId).ToHashSet();
        if (RestoreMark.TablesOf(cluster.Metadata).FirstOrDefault(table => dropped.Contains(table.StorageId)) is { } back)
        {
            throw new BackupException($"{back.Keyspace}.{back.Name} was brought back while the backup was taken");
        }
    }

    /// <summary>Has each node check the object store, and fails if the backup's name is taken.</summary>
    /// <returns>The highest sequence number in the store.</returns>
    private async Task<long> CheckAsync()
    {
        var checks = await Task.WhenAll(
            UnderWay().Select(node => RequireAsync(node, PartJobs.CheckPath, PartJson.Default.BackupChecked, CheckTimeout)));
        return checks.Any(static check => check is { Exists: true })
            ? throw new BackupException($"backup {step.Name} already exists in {step.To}")
            : checks.Max(static check => check?.Sequence) ?? 0;
    }

    /// <summary>
    /// Has each node confirm that its part still exists. A part that was finished early may have been deleted, or its disk unmounted, while
    /// the others were written.
    /// </summary>
    /// <returns>The checksum of each part that is still there, by node id.</returns>
    private async Task<Dictionary<string, string>> ConfirmPartsAsync()
    {
        var nodes = Written();
        var answers =
            await Task.WhenAll(nodes.Select(node => RequireAsync(node, PartJobs.CommitPath, BackupJson.Default.RunBegun, CheckTimeout)));
        return nodes.Zip(answers).Where(static one => one.Second is not null)
            .ToDictionary(static one => one.First.Id.ToString(), static one => one.Second!.Id);
    }

    private async Task TakePartsAsync(ClusterMetadata before)
    {
        var began = time.GetTimestamp();
        var limit = long.MaxValue;
        for (var running = UnderWay().ConvertAll(node => TakeAsync(node, IsLate)); running.Count > 0;)
        {
            var taken = await Task.WhenAny(running);
            running.Remove(taken);
            await taken;
            if (!WaitsForAll && limit == long.MaxValue && GapsSince(before).Count == 0)
            {
                var elapsed = time.GetElapsedTime(began);
                Volatile.Write(ref limit, (elapsed + (elapsed > LateWaitMin ? elapsed : LateWaitMin)).Ticks);
            }
        }

        bool IsLate() => time.GetElapsedTime(began).Ticks >= Volatile.Read(ref limit);
    }

    private async Task TakeAsync(NodeInfo node, Func<bool> isLate)
    {
        if (await RequireAsync(node, PartJobs.PartPath, BackupJson.Default.RunBegun, MaxWait) is not { } begun)
        {
            return;
        }

        var (began, advanced) = (time.GetTimestamp(), time.GetTimestamp());
        var (bytes, silences) = (0L, 0);
        while (!_parts[node.Id].Part.Done)
        {
            var pause = Math.Clamp(time.GetElapsedTime(began).Ticks / 10, PauseMin.Ticks, PauseMax.Ticks);
            await Task.Delay(TimeSpan.FromTicks(pause), time, _stopping);
            var (part, silence) = await AskAsync(node, $"{PartJobs.PartPath}/{begun.Id}", null, BackupJson.Default.PartProgress, MaxWait);
            silences = part is null ? silences + 1 : 0;
            if (part is not null)
            {
                _parts[node.Id] = (node, part);
                advanced = part.BytesLinked + part.BytesCopied == bytes ? advanced : time.GetTimestamp();
                bytes = part.BytesLinked + part.BytesCopied;
            }

            var problem = part is { Done: true } ? null
                : silences >= FailedPollsMax ? silence
                : time.GetElapsedTime(advanced) > StallTimeout ? "its part makes no progress"
                : isLate() ? "its part takes much longer than the others; a later backup will reuse its files"
                : null;
            if (problem is not null)
            {
                FailAll([node], problem);
            }
        }
    }

    private async Task CommitAsync(List<NodeInfo> nodes, BackupManifest manifest)
    {
        var answers = await Task.WhenAll(nodes.Select(
            node => AskAsync(node, PartJobs.CommitPath, step with { Manifest = manifest }, BackupJson.Default.RunBegun, StoreTimeout)));
        Manifest = answers.Any(static answer => answer.Problem is null)
            ? manifest
            : throw new BackupException($"the manifest could not be written: {answers[0].Problem}");
    }

    private async Task PurgeAsync(NodeInfo node, BackupStep purge)
    {
        var (_, problem) = await AskAsync(node, PartJobs.KeepPath, purge, BackupJson.Default.RunBegun, StoreTimeout);
        if (problem is not null && _parts[node.Id].Part is { Problem: null } part)
        {
            _parts[node.Id] = (node, part with { Problem = $"its part is there, but older ones could not be removed: {problem}" });
        }
    }

    /// <summary>Requests a step. If it fails, so does the node's part, and the result is null.</summary>
    private async Task<T?> RequireAsync<T>(NodeInfo node, string path, JsonTypeInfo<T> type, TimeSpan timeout)
        where T : class
    {
        var (answer, problem) = await AskAsync(node, path, step, type, timeout);
        if (problem is not null)
        {
            FailAll([node], problem);
        }

        return answer;
    }

    private async Task<(T? Answer, string? Problem)> AskAsync<T>(
        NodeInfo node, string path, BackupStep? request, JsonTypeInfo<T> type, TimeSpan timeout)
        where T : class
    {
        if (!cluster.IsAlive(node.Id) && request is not null)
        {
            return (null, "it is down");
        }

        var body = request is null ? [] : JsonSerializer.SerializeToUtf8Bytes(request, PartJson.Default.BackupStep);
        var answer = await cluster.AskAsync(node.Id, path, body, timeout, _stopping);
        return answer.Status == 200 ? (JsonSerializer.Deserialize(answer.Text, type), null) : (null, answer.Text.Trim());
    }

    private IReadOnlyList<RangeGap> GapsSince(ClusterMetadata before) => JudgeSince(before, BackupCoverage.GapsOf);

    private T JudgeSince<T>(ClusterMetadata before, CoverageRule<T> rule)
    {
        var after = cluster.Metadata;
        var (first, last) = (new BackupPlacement(before, step.Datacenter), new BackupPlacement(after, step.Datacenter));
        var tables = after.Keyspaces.Values.Where(one => !one.IsStartCheck && BackupPlacement.HasCopies(one, step.Datacenter))
            .SelectMany(static one => one.Tables.Values);
        return rule([first, last], after, tables, IsThere);

        bool IsThere(NodeId node, TableSchema table, Token end) =>
            _parts.GetValueOrDefault(node).Part is { Done: true, Problem: null } part
            && !part.Lacks.Any(lacking => lacking.Has(table.Keyspace, table.Name, end))
            && last.HasSince(first, node, table.Keyspace, end);
    }

    private IEnumerable<NodeInfo> MembersIn(ClusterMetadata metadata) =>
        metadata.Nodes.Values.Where(node => step.Datacenter is null || node.Datacenter == step.Datacenter);

    private List<NodeInfo> UnderWay() => [.. from one in _parts.Values where !one.Part.Done orderby one.Node.Id select one.Node];

    private List<NodeInfo> Written() =>
        [.. from one in _parts.Values where one.Part is { Done: true, Problem: null } orderby one.Node.Id select one.Node];

    private void FailAll(IEnumerable<NodeInfo> nodes, string problem)
    {
        foreach (var node in nodes)
        {
            _parts[node.Id] = (node, new PartProgress(true, problem, 0, 0, []));
        }
    }
}
