using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>
/// What one replica knows of timestamps, in memory and on disk. Immutable: an input gives another instance, which the product's
/// <see cref="ClockStamps"/> and handlers compute once. Replicas that would answer all inputs alike share an instance.
/// </summary>
internal sealed class StampStore
{
    private readonly Replica _replica;

    /// <summary>Inputs that lead from an empty store to this state.</summary>
    private readonly ImmutableList<Input> _history;

    private readonly Dictionary<Input, (StampStore After, long? Answer)> _next = [];

    private StampStore(Replica replica, ImmutableList<Input> history) => (_replica, _history) = (replica, history);

    private enum Kind
    {
        Write,
        WriteOtherRow,
        Raise,
        Restart,
        MarkOutdated,
        Learn,
    }

    /// <summary>The first state of a search. Its successors must not be used by several threads.</summary>
    public static StampStore Empty() => new(new Replica(), []);

    /// <summary>Sends <c>MutateStamped</c>. The answer is the newer timestamp, 0 if there is none, or null for a refusal.</summary>
    public (StampStore After, long? Answer) Write(long stamp) => After(new(Kind.Write, stamp));

    public StampStore WriteOtherRow(long stamp) => After(new(Kind.WriteOtherRow, stamp)).After;

    /// <summary>Sends <c>StampCeilings</c>. With a ceiling of 0, it only asks.</summary>
    public (StampStore After, long Ceiling) Raise(long ceiling)
    {
        var (after, answer) = After(new(Kind.Raise, ceiling));
        return (after, answer!.Value);
    }

    public StampStore Restart() => After(new(Kind.Restart)).After;

    /// <inheritdoc cref="ClockStamps.MarkOutdated"/>
    public StampStore MarkOutdated() => After(new(Kind.MarkOutdated)).After;

    /// <summary>Ends a start. The ceiling that all tables share is 0 in a cluster that was formed at format level 11 or later.</summary>
    public StampStore Learn() => After(new(Kind.Learn)).After;

    private (StampStore After, long? Answer) After(Input input)
    {
        if (!_next.TryGetValue(input, out var result))
        {
            _next[input] = result = _replica.Run(_history.Add(input));
        }

        return result;
    }

    private readonly record struct Input(Kind Kind, long Stamp = 0);

    /// <summary>Runs histories on the product's classes, with a writer that commits at once.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "A memory engine holds only memory.")]
    private sealed class Replica : IStorageWriter, IReplyChannel
    {
        private readonly TestCluster _cluster = new();
        private readonly StorageBatch _batch = new();
        private readonly Dictionary<(bool, long, long?, long?, long?), StampStore> _known = [];
        private MemoryEngine _engine = null!;
        private ClockStamps _stamps = null!;
        private byte[]? _reply;

        /// <summary>Returns the state after the history, and the answer to its last input.</summary>
        public (StampStore After, long? Answer) Run(ImmutableList<Input> history)
        {
            _engine = new MemoryEngine(new MemoryDisk(), _cluster.Time, static () => TimeSpan.Zero, RowMerge.Merge);
            Assert.True(_engine.RaiseFormatAsync(FormatLevel.Newest).AsTask().IsCompletedSuccessfully);
            Start();
            long? answer = null;
            history.ForEach(input => answer = Apply(input));

            // All that later answers depend on. The oldest timestamp is answered with the bound for the row.
            var disk = new LocalState(_engine, this);
            var traits = (
                _stamps.AreKnown,
                _stamps.GreatestOf(TestCluster.TableId).Microseconds,
                disk.StampCeiling(),
                disk.TableStampCeilings().Select(static one => (long?)one.Ceiling).SingleOrDefault(),
                _stamps.Take(MutationOf("row", stamp: 1), _batch, out _)?.Microseconds);
            _known.TryAdd(traits, new StampStore(this, history));
            return (_known[traits], answer);
        }

        void IReplyChannel.Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) =>
            _reply = status == ReplyStatus.Ok ? body.ToArray() : null;

        bool IStorageWriter.TryEnqueue(IPendingWrite write)
        {
            _batch.Clear();
            write.AppendTo(_batch);
            Assert.True(_engine.CommitAsync(_batch).AsTask().IsCompletedSuccessfully);
            write.Completed(WriteResult.Durable);
            return true;
        }

        private static byte[] MutationOf(string key, long stamp) =>
            TestCluster.Mutation(key, (TestRows.RowKey(1), TestRows.Value(stamp, "")));

        private void Start()
        {
            _stamps = new ClockStamps(new LocalState(_engine, this));
            _stamps.Load();
        }

        private long? Apply(Input input)
        {
            var context = _cluster.Replica(0).Context;
            switch (input.Kind)
            {
                case Kind.Write or Kind.WriteOtherRow:
                    var mutations = new MutationHandler(context, this, _stamps, NullLogger<MutationHandler>.Instance);
                    var reply = Ask(mutations, Verb.MutateStamped, MutationOf(input.Kind == Kind.Write ? "row" : "other", input.Stamp));
                    return reply is null ? null : StampedWrites.ReadNewer(reply)?.Microseconds ?? 0;
                case Kind.Raise:
                    var raise = new StampCeilings([(TestCluster.TableId, new WriteTimestamp(input.Stamp))]).ToBytes();
                    var ceilings = Ask(new StampCeilingHandler(_stamps, context.Tables, this), Verb.StampCeilings, raise);
                    return StampCeilings.Read(ceilings).Tables[0].Ceiling.Microseconds;
                case Kind.Restart:
                    Start();
                    return null;
                case Kind.MarkOutdated:
                    _stamps.MarkOutdated();
                    return null;
                default:
                    _stamps.Learn(default);
                    return null;
            }
        }

        private byte[]? Ask(IRequestHandler handler, Verb verb, byte[] body)
        {
            handler.Handle(new Request(TestReplicas.Node(0), verb, body, long.MaxValue, new ReplyTo(this, 1)));
            return _reply;
        }
    }
}
