using System.Buffers;
using System.Threading.Channels;
using Coterie.Cluster.Ring;
using Coterie.Coordinator;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Node;

namespace Coterie.Host.Backups;

/// <summary>Writes restored rows concurrently through the normal write path. Writes wait for all replicas, so that no repair is needed afterwards. If a replica
/// is down, a majority suffices, and that replica catches up automatically when it returns.</summary>
/// <remarks>Failed writes are retried, which is safe because writing a row is idempotent.</remarks>
/// <param name="written">Called after each written mutation, to report the row count and approximate token progress.</param>
internal sealed class RestoreWriter(CoterieNode node, string datacenter, KeyspaceSchema keyspace, TableSchema table, TimeProvider time, Action<RestoredRows> written)
{
    private const int AtOnce = 256;
    private const int WaitingMax = 1_024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long to retry a write. A cluster that rejects writes for this long needs an operator.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(2);

    private ReplicaMap? _map;
    private ClusterMetadata? _mapped;

    /// <summary>Completes when all rows are written.</summary>
    /// <exception cref="BackupException">The cluster did not accept the rows.</exception>
    public async Task WriteAsync(Func<RestoredRows?> next, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = Channel.CreateBounded<RestoredRows>(new BoundedChannelOptions(WaitingMax) { SingleWriter = true });
        var writers = Enumerable.Range(0, AtOnce).Select(_ => WriteAsync(waiting.Reader, ended)).ToList();
        try
        {
            while (next() is { } rows)
            {
                await waiting.Writer.WriteAsync(rows, ended.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A writer has failed; awaiting it below throws its error.
        }
        finally
        {
            waiting.Writer.Complete();
        }

        await Task.WhenAll(writers);
    }

    private async Task WriteAsync(ChannelReader<RestoredRows> waiting, CancellationTokenSource ended)
    {
        try
        {
            await foreach (var rows in waiting.ReadAllAsync(ended.Token))
            {
                await WriteAsync(rows, ended.Token);
                written(rows);
            }
        }
        catch (BackupException)
        {
            await ended.CancelAsync();
            throw;
        }
    }

    private async Task WriteAsync(RestoredRows rows, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var mutation = rows.Mutation;
        while (true)
        {
            var writes = node.Writes ?? throw new BackupException("this node is stopping");
            var result = (await writes.WriteAsync(new WriteRequest(keyspace, table, rows.Token, mutation, RequirementOf(rows), Timeout, WantReport: false))).Outcome.Result;
            if (result == RequestResult.Success)
            {
                return;
            }

            if (time.GetElapsedTime(began) > TimeoutMax)
            {
                throw new BackupException($"{table.Keyspace}.{table.Name} is not accepting rows: {Describe(result)}. Once it is, run the same command to resume");
            }

            await Task.Delay(Pause, time, cancellationToken);
            mutation = CreatedNow(mutation);
        }
    }

    private static string Describe(RequestResult result) => result switch
    {
        RequestResult.Unavailable => "too few replicas are alive",
        RequestResult.Timeout => "too few replicas answer in time",
        RequestResult.Overloaded => "the replicas are too busy",
        _ => "the replicas refuse them; their logs say why",
    };

    /// <summary>Returns how many replicas must acknowledge: all if the keyspace is leaderless and all are alive, otherwise a majority.</summary>
    private ReplicaRequirement RequirementOf(RestoredRows rows)
    {
        var replicas = MapOf(node.Metadata).Lookup(rows.Token);
        var areAllHealthy = !keyspace.IsLeaderBased && node.Liveness is { } liveness && replicas.Nodes.All(liveness.IsHealthy);
        return new ReplicaRequirement(RequirementScope.Anywhere, areAllHealthy ? replicas.Count : ReplicaCounts.Majority(replicas.Count))
        {
            Share = areAllHealthy ? ReplicaShare.All : ReplicaShare.Majority,
        };
    }

    private ReplicaMap MapOf(ClusterMetadata metadata)
    {
        if (!ReferenceEquals(_mapped, metadata) || _map is null)
        {
            _map = ReplicaMap.Create(metadata, metadata.Keyspaces[keyspace.Name], datacenter);
            _mapped = metadata;
        }

        return _map;
    }

    /// <summary>Copies the mutation with the current creation time, so that replicas do not reject it as too old.</summary>
    private byte[] CreatedNow(ReadOnlyMemory<byte> mutation)
    {
        var reader = new MutationReader(mutation.Span);
        var destination = new ArrayBufferWriter<byte>(mutation.Length);
        var writer = new MutationWriter(destination, reader.Table, reader.Token, new CreationTime(time.GetUtcNow().ToUnixTimeMilliseconds()), reader.PartitionKey);
        while (reader.MoveNext())
        {
            writer.Entry(reader.EntryKey, reader.Row);
        }

        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }
}
