using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>Handles the Merkle tree requests by which replicas compare their data. Reads use the I/O pool and yield to clients.</summary>
public sealed class MerkleHandler(
    IStorageEngine engine, MerkleLeaves leaves, LeafHasher hasher, LiveTables tables, TimeProvider time, ClientsFirst clientsFirst,
    MerkleCounters counters, ILogger<MerkleHandler> logger, StepSizes? steps = null) : IRequestHandler
{
    private readonly MerkleAnswers _answers = new(engine, leaves, steps ?? StepSizes.Default);

    /// <summary>The most entries that one request for hashes makes the node rehash. Later requests profit from the stored hashes.</summary>
    internal long RehashedMax { get; init; } = 128 * 1024;

    public void Handle(in Request request)
    {
        var head = new ByteReader(request.Body);
        if (request.Body.Length < sizeof(uint) || !tables.Keeps(new StorageId(head.ReadUInt32())) || request.Epoch < tables.LastReset)
        {
            request.Reply.Send(ReplyStatus.Stale, []);
            return;
        }

        _ = AnswerAsync(request.From, request.Verb, request.Body.ToArray(), request.Deadline, request.Reply);
    }

    private async Task AnswerAsync(NodeId from, Verb verb, byte[] body, long deadline, ReplyTo reply)
    {
        var destination = new ArrayBufferWriter<byte>();
        ReplyStatus status;
        try
        {
            var answer = verb is Verb.TreeHash or Verb.TreeRehash
                ? TryHashAsync(TreeHashRequest.Read(body), verb == Verb.TreeRehash, deadline, destination)
                : TryOnPoolAsync(deadline, () => Write(verb, body, destination));
            var rest = await answer;
            status = rest is null ? ReplyStatus.Overloaded : ReplyStatus.Ok;
            await Task.Delay(rest ?? TimeSpan.Zero, time);
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request about a tree", from, exception.Message);
            status = ReplyStatus.Failed;
        }
        catch (Exception exception)
        {
            // This task is not awaited, so reply with a failure whatever the cause.
            if (exception is StorageCorruptException)
            {
                counters.Corrupt.Increment();
            }

            ReplicaLog.TreeNotAnswered(logger, verb, exception);
            status = ReplyStatus.Failed;
        }

        reply.Send(status, status == ReplyStatus.Ok ? destination.WrittenSpan : []);
    }

    /// <summary>
    /// Hashes the store as it is when the request arrives. Both replicas get it at about the same time, so they differ only by the writes
    /// that are in flight. An older hash would also hide writes that the exchange must vouch for.
    /// </summary>
    /// <param name="isAnew">Whether to replace the sums of the ranges' leaves with the hashes of their rows first.</param>
    private async Task<TimeSpan?> TryHashAsync(TreeHashRequest request, bool isAnew, long deadline, ArrayBufferWriter<byte> destination)
    {
        var work = clientsFirst.Begin();
        var rehashed = await hasher.RehashAsync(() => _answers.LeavesToRead(request.Ranges, isAnew, RehashedMax), RehashedMax);
        var rest = rehashed.RowsRead > 0 ? clientsFirst.End(work) : TimeSpan.Zero;
        var restAfterSum = await TryOnPoolAsync(deadline, () =>
        {
            var hashes = _answers.Hash(request.Head, request.Ranges);
            counters.RowsRead.Add(hashes.RowsRead);
            var rowsRead = Math.Min(hashes.RowsRead + rehashed.RowsRead, Limits.TreeRowsReadMax);
            new RangeHashes(hashes.Hashes, rowsRead) { Replaced = isAnew ? [.. rehashed.Sums.Take(Limits.TreeRangesMax)] : [] }
                .Write(destination);
        });
        return restAfterSum < rest ? rest : restAfterSum;
    }

    /// <summary>Runs a read on the I/O pool.</summary>
    /// <returns>How long to delay the reply; null if the pool is full, or reaches the read after the deadline.</returns>
    private Task<TimeSpan?> TryOnPoolAsync(long deadline, Action read) => StorageWork<TimeSpan?>.TryRun(engine, () =>
    {
        if (time.GetTimestamp() > deadline)
        {
            return null;
        }

        var work = clientsFirst.Begin();
        read();
        return clientsFirst.End(work);
    }) ?? Task.FromResult<TimeSpan?>(null);

    private void Write(Verb verb, byte[] body, ArrayBufferWriter<byte> destination)
    {
        switch (verb)
        {
            case Verb.TreeSplit:
                new RangeBounds(_answers.Cut(TreeRangeRequest.Read(body).Range)).Write(destination);
                break;
            case Verb.RowDigests:
                var digestsRequest = TreeRangeRequest.Read(body);
                var digests = _answers.Digests(digestsRequest.Head, digestsRequest.Range);
                counters.RowsRead.Add(digests.RowsRead);
                digests.Write(destination);
                break;
            case Verb.RowDifference:
                var difference = _answers.Difference(RowDifferenceRequest.Read(body));
                counters.RowsRead.Add(difference.Others.RowsRead);
                difference.Write(destination);
                break;
            case Verb.RowRecheck:
                var recheck = RowFetchRequest.Read(body);
                counters.RowsRead.Add(recheck.Keys.Count);
                _answers.Digests(recheck.Head, recheck.Keys).Write(destination);
                break;
            case Verb.RowFetch:
                Fetch(RowFetchRequest.Read(body).Keys, destination);
                break;
            case Verb.RowScan:
                Scan(TreeRangeRequest.Read(body).Range, destination);
                break;
            default:
                throw new BrokenInvariantException($"verb {verb} is not about trees");
        }
    }

    private void Fetch(IReadOnlyList<byte[]> keys, ArrayBufferWriter<byte> destination)
    {
        var entries = new ArrayBufferWriter<byte>();
        var count = _answers.Fetch(keys, entries, out _);
        counters.RowsRead.Add(count);
        destination.WriteVariable((uint)count);
        destination.Write(entries.WrittenSpan);
    }

    private void Scan(KeyRange range, ArrayBufferWriter<byte> destination)
    {
        var entries = new PooledBuffer();
        var next = _answers.Scan(range, entries, out var rowsRead);
        counters.RowsRead.Add(rowsRead);
        destination.WriteBlock(next ?? []);
        destination.WriteInt64(rowsRead);
        destination.Write(entries.Span);
        entries.Release();
    }
}
