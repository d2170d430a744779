using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Workloads;

/// <summary>The writes of <see cref="EventWorkload"/>, and the check of what they were told against what is stored.</summary>
/// <remarks>Each event is a new number. Masking negates the multiples of three.</remarks>
internal sealed class EventWriters(SimulatedCluster cluster, Random random, EventMistake mistake, List<string> violations)
{
    private const int MaskedEvery = 3;

    private static readonly Aggregate<Totals, int> Summed =
        new(static () => new(0, 0), static (totals, data) => new(totals.Count + 1, totals.Sum + data))
        {
            Snapshots = new("totals", 1, JsonSerializerOptions.Default.GetTypeInfo<Totals>()) { Every = 3 },
        };

    private readonly Dictionary<int, (string Stream, long Version)> _acknowledged = [];

    /// <summary>For the event of each decision, the number of events in the state that it was made on.</summary>
    private readonly Dictionary<int, int> _decidedAfter = [];
    private readonly HashSet<int> _refused = [];
    private readonly HashSet<int> _masked = [];

    /// <summary>The streams whose erasure has begun, and whether it was acknowledged.</summary>
    private readonly Dictionary<string, bool> _erasures = [];
    private int _lastEvent;

    /// <summary>Three streams that last, and those that are erased one after another.</summary>
    public List<string> Streams { get; } = ["a", "b", "c", "x"];

    public string ChooseStream() => random.Next(4) is < 3 and var index ? Streams[index] : Streams[^1];

    public async Task WriteAsync(CoterieClient db, EventStore<int> store, string stream, long? expected)
    {
        await (random.Next(20) switch
        {
            < 3 when stream.StartsWith('x') => EraseAsync(db, store, stream),
            3 => MaskAsync(db, store, stream),
            < 9 => ExecuteAsync(store, stream),
            _ => AppendAsync(store, stream, expected),
        });
    }

    /// <summary>Reads a stream, and checks its snapshot or its erasure. Returns null if it is erased.</summary>
    /// <param name="store">It reads at SERIAL, which completes any pending proposal, and checks that versions have no gaps.</param>
    public async Task<List<StoredEvent<int>>?> ReadAsync(CoterieClient db, EventStore<int> store, string stream)
    {
        try
        {
            var events = await store.ReadAsync(stream).ToListAsync();
            var (totals, _) = await store.LoadAsync(stream, Summed);
            var folded = new Totals(events.Count, events.Sum(static one => one.Data));
            Expect(totals == folded, $"the snapshot of {stream} differs from its events");
            Expect(!_erasures.GetValueOrDefault(stream), $"{stream} can be read after its erasure");
            return events;
        }
        catch (StreamErasedException)
        {
            var rows = await db.QueryFirstOrDefaultAsync<long>(
                $"SELECT count(*) FROM events WHERE stream = {stream}", new RequestOptions { Consistency = Consistency.Quorum });
            Expect(rows == 1, $"{stream} has {rows} rows after its erasure");
            Expect(_erasures.ContainsKey(stream), $"{stream} is erased, which nobody asked for");
            return null;
        }
    }

    /// <param name="streams">The events of each stream; null if it is erased.</param>
    public IEnumerable<string> ViolationsIn(Dictionary<string, List<StoredEvent<int>>?> streams)
    {
        var stored = streams.Values.SelectMany(static events => (events ?? []).Index()).ToList();
        var places = stored.ToLookup(static one => Math.Abs(one.Item.Data), static one => (one.Item.Stream, one.Item.Version));
        return
        [
            .. places.Where(static same => same.Count() > 1).Select(static same => $"event {same.Key} is stored twice"),
            .. _acknowledged.Where(one => streams[one.Value.Stream] is not null && !places[one.Key].Contains(one.Value))
                .Select(static one => $"event {one.Key} is not at {one.Value}"),
            .. _refused.Where(places.Contains).Select(static data => $"event {data} was refused, and is stored"),
            .. stored.Where(one => _masked.Contains(one.Item.Data)).Select(static one => $"event {one.Item.Data} is no longer masked"),
            .. stored.Where(one => _decidedAfter.GetValueOrDefault(Math.Abs(one.Item.Data), one.Index) != one.Index)
                .Select(static one => $"event {one.Item.Data} was decided on an outdated state"),
        ];
    }

    private static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);

    private async Task AppendAsync(EventStore<int> store, string stream, long? expected)
    {
        int[] events = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => ++_lastEvent)];
        for (var (id, isFirst) = (IdOf(events[0]), true); ; isFirst = false)
        {
            try
            {
                var last = await store.AppendAsync(stream, events, expected, id);
                events.Index().ToList().ForEach(one => _acknowledged[one.Item] = (stream, last - events.Length + 1 + one.Index));
                return;
            }
            catch (Exception e) when (e is VersionConflictException || (isFirst && e is NotAppliedException))
            {
                cluster.Probes.Hit(e is VersionConflictException ? "version conflict" : "append refused");
                _refused.UnionWith(events);
                return;
            }
            catch (UnknownOutcomeException)
            {
                cluster.Probes.Hit("append repeated by its caller");
                id = mistake == EventMistake.RepeatsWithNewId ? IdOf(++_lastEvent) : id;
            }
        }
    }

    /// <summary>Runs a command whose decision differs each time, until it has an outcome, and then once more.</summary>
    private async Task ExecuteAsync(EventStore<int> store, string stream)
    {
        var (id, decided, first) = (IdOf(++_lastEvent), new List<int>(), default(AppendResult<int>));
        while (first is null)
        {
            try
            {
                first = await store.ExecuteAsync(stream, Summed, Decide, id);
            }
            catch (UnknownOutcomeException)
            {
                cluster.Probes.Hit("command repeated by its caller");
            }
        }

        var events = first.Events.Select(Math.Abs).ToList();
        events.ForEach(data => _acknowledged[data] = (stream, first.Version));
        _refused.UnionWith(decided.Except(events));
        var again = await store.ExecuteAsync(stream, Summed, Decide, id);
        var isSame = again.IsRepeat && again.Version == first.Version && again.Events.Select(Math.Abs).SequenceEqual(events);
        Expect(isSame, $"the command at version {first.Version} of {stream} had another outcome when it was repeated");

        int[] Decide(Totals totals)
        {
            decided.Add(++_lastEvent);
            _decidedAfter[_lastEvent] = totals.Count;
            return random.Next(4) == 0 ? [] : [_lastEvent];
        }
    }

    private async Task MaskAsync(CoterieClient db, EventStore<int> store, string stream)
    {
        var earlier = _acknowledged.Keys.Where(data => data % MaskedEvery == 0 && _acknowledged[data].Stream == stream).ToList();
        var snapshot = mistake == EventMistake.SnapshotOutlivesMasking
            ? await db.QueryFirstOrDefaultAsync<string>($"SELECT JSON stream, version, append_id, last_version, data {Snapshots()}")
            : null;
        await store.MaskAsync(stream, static one => one.Data % MaskedEvery == 0 ? one with { Data = -Math.Abs(one.Data) } : null);
        cluster.Probes.Hit("stream masked");
        _masked.UnionWith(earlier);
        if (snapshot is not null)
        {
            await db.ExecuteAsync($"INSERT INTO events JSON {snapshot} DEFAULT UNSET IF NOT EXISTS");
        }

        CqlStatement Snapshots() => $"FROM events WHERE stream = {stream} AND version = -1";
    }

    private async Task EraseAsync(CoterieClient db, EventStore<int> store, string stream)
    {
        // The other instances have chosen their streams already, so some of their writes race with the erasure.
        if (_erasures.TryAdd(stream, false))
        {
            Streams.Add($"x{Streams.Count}");
        }

        var marker = await store.EraseAsync(stream);
        cluster.Probes.Hit("stream erased");
        _erasures[stream] = true;
        if (mistake == EventMistake.ErasedStreamStaysOpen)
        {
            await db.ExecuteAsync($"UPDATE events SET stream_version = {marker} WHERE stream = {stream} IF stream_version = 0");
        }

        await AppendAsync(store, stream, expected: marker);
    }

    private void Expect(bool holds, string violation)
    {
        if (!holds)
        {
            violations.Add(violation);
        }
    }

    private sealed record Totals(int Count, int Sum);
}
