using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>Handles the Merkle tree requests by which replicas compare their data. Reads use the I/O pool and yield to clients.</summary>
public sealed class MerkleHandler(
    IStorageEngine engine, MerkleLeaves leaves, LiveTables tables, TimeProvider time, ClientsFirst clientsFirst, MerkleCounters counters, ILogger<MerkleHandler> logger) : IRequestHandler
{
    private readonly MerkleAnswers _answers = new MerkleAnswers(engine, leaves);

    public void Handle(in Request request)
    {
        var head = new ByteReader(request.Body);
        if (request.Body.Length < sizeof(uint) || !tables.Keeps(new StorageId(head.ReadUInt32())) || request.Epoch < tables.LastReset)
        {
            request.Reply.Send(ReplyStatus.Stale, []);
            return;
        }

        if (!engine.TrySchedule(new TreeWork(this, request.From, request.Verb, request.Body.ToArray(), request.Deadline, request.Reply)))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private void Answer(NodeId from, Verb verb, byte[] body, long deadline, ReplyTo reply)
    {
        if (time.GetTimestamp() > deadline)
        {
            reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        var work = clientsFirst.Begin();
        var status = ReplyStatus.Ok;
        var destination = new ArrayBufferWriter<byte>();
        try
        {
            Write(verb, body, destination);
        }
        catch (MalformedDataException exception)
        {
            counters.Malformed.Increment();
            ReplicaLog.Malformed(logger, "request about a tree", from, exception.Message);
            status = ReplyStatus.Failed;
        }
        catch (Exception exception)
        {
            // No exception may escape into the I/O pool.
            if (exception is StorageCorruptException)
            {
                counters.Corrupt.Increment();
            }

            ReplicaLog.TreeNotAnswered(logger, verb, exception);
            status = ReplyStatus.Failed;
        }

        _ = ReplyAsync(reply, status, status == ReplyStatus.Ok ? destination.WrittenMemory : default, clientsFirst.End(work));
    }

    private async Task ReplyAsync(ReplyTo reply, ReplyStatus status, ReadOnlyMemory<byte> body, TimeSpan rest)
    {
        await Task.Delay(rest, time);
        reply.Send(status, body.Span);
    }

    private void Write(Verb verb, byte[] body, ArrayBufferWriter<byte> destination)
    {
        switch (verb)
        {
            case Verb.TreeHash:
                var hashed = TreeHashRequest.Read(body);
                var hashes = _answers.Hash(hashed.Head, hashed.Ranges);
                counters.RowsRead.Add(hashes.RowsRead);
                hashes.Write(destination);
                break;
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
                _answers.Difference(RowDifferenceRequest.Read(body)).Write(destination);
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
        var entries = new ArrayBufferWriter<byte>();
        var next = _answers.Scan(range, entries, out var rowsRead);
        counters.RowsRead.Add(rowsRead);
        destination.WriteBlock(next ?? []);
        destination.WriteInt64(rowsRead);
        destination.Write(entries.WrittenSpan);
    }

    private sealed class TreeWork(MerkleHandler owner, NodeId from, Verb verb, byte[] body, long deadline, ReplyTo reply) : IStorageWork
    {
        public void Run() => owner.Answer(from, verb, body, deadline, reply);
    }
}
