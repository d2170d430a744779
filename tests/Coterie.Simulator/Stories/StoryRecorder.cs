using System.Net;
using System.Text;
using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Scenarios;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Stories;

/// <summary>
/// Records the runs that the console's Quorum page plays for one N, W, R setting. N real nodes store a row, and two non-replicas coordinate
/// the write and the read. The recorder only cuts links and kills nodes; it observes everything else in the nodes' frames, stores and
/// replies.
/// </summary>
public sealed class StoryRecorder
{
    public const int CopiesMax = 5;

    private const int AttemptsMax = 300;
    private const ushort One = 1;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(90);

    private readonly int _n;
    private readonly int _w;
    private readonly int _r;
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedProcess _client;
    private readonly SeededRandom _random;
    private readonly SimulatedNode[] _copies = [];
    private readonly CqlClient _writer;
    private readonly CqlClient _reader;
    private readonly List<StoryEvent> _events = [];

    // For each replica, the update that has arrived but is not in its store yet.
    private readonly SortedDictionary<int, Happening> _arrived = [];
    private long _began;
    private long _timestamp;

    private StoryRecorder(int n, int w, int r)
    {
        (_n, _w, _r) = (n, w, r);
        _cluster = new SimulatedCluster((ulong)((n * 100) + (w * 10) + r), new SimulatedClusterOptions
        {
            Nodes = n + 2,
            Tampering = node => new FrameTampering((verb, header, body) =>
            {
                Observe(node, verb, header.Kind);
                return (header, body);
            }),

            // Turn anti-entropy off, since it would be a fourth way for the new value to arrive.
            Configure = static options => options with { Repair = options.Repair with { Enabled = false } },
        });
        _random = Simulation.RandomStream("story");
        _client = new SimulatedMachine(Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
        _cluster.Start(MaxWait);
        Insist(new CqlRequest($"CREATE KEYSPACE s WITH replication = {new Replication(n)}", One));
        Insist(new CqlRequest("CREATE TABLE s.kv (k int PRIMARY KEY, v text) WITH speculative_retry = 'NONE'", One));
        Require(_cluster.AwaitPaxos(MaxWait), "the nodes do not agree on the schema");
        Insist(Write("tea", n));
        _copies = [.. _cluster.Nodes.Where(static node => Holds(node, "tea"))];
        var others = _cluster.Nodes.Except(_copies).ToList();
        (_writer, _reader) = (new CqlClient(_client, others[0].Cql), new CqlClient(_client, others[1].Cql));
    }

    private Simulation Simulation => _cluster.Simulation;

    /// <summary>Records the runs for one setting, the most instructive first. Each of the last N runs kills one replica.</summary>
    public static IReadOnlyList<Story> Record(int n, int w, int r) => [.. new StoryRecorder(n, w, r).RecordAll()];

    private static bool Holds(SimulatedNode node, string value) => ScenarioViews.Rows(node) == $"1={value}";

    private IEnumerable<Story> RecordAll()
    {
        var spare = _n - _w;
        if (_r <= spare)
        {
            yield return Find(() => Run(spare), static story => story.Has(Happening.ReturnedTea));
        }

        if (spare > 0)
        {
            yield return Find(() => Run(spare), story => story.Has(_r > 1 ? Happening.Repaired : Happening.ReturnedCoffee));
        }

        for (var i = 0; i < 2; i++)
        {
            yield return Find(() => Run(_random.Next(spare + 1)), static _ => true);
        }

        foreach (var victim in _copies)
        {
            yield return Find(() => Run(_random.Next(Math.Max(spare, 1)), victim), static _ => true);
        }
    }

    /// <summary>Repeats the run until it meets the predicate and no write reaches a replica during the read, which the player could not show.</summary>
    private Story Find(Func<Story> run, Func<Story, bool> isWanted)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var story = run();
            var mingles = story.Events.SkipWhile(static one => one.What != Happening.Saved)
                .TakeWhile(static one => one.What is not (Happening.ReturnedTea or Happening.ReturnedCoffee or Happening.ReadRefused))
                .Any(static one => one.What is Happening.Written or Happening.WrittenAgain);
            if (!mingles && isWanted(story))
            {
                return story;
            }
        }

        throw new SimulationViolationException($"N = {_n}, W = {_w}, R = {_r}: no run of {AttemptsMax} was of the wanted kind.");
    }

    /// <param name="lateCount">The number of replicas that get the write only after the read.</param>
    private Story Run(int lateCount, SimulatedNode? victim = null)
    {
        Require(Ask(_writer, Write("tea", _n)).Outcome == CqlOutcome.Ok && Ask(_reader, Read(_n)).Outcome == CqlOutcome.Ok, "tea is not everywhere");
        if (victim is not null)
        {
            victim.Crash(silent: false);
            AwaitAlive(_n + 1);
        }

        _events.Clear();
        _arrived.Clear();
        _began = Simulation.NowTicks;
        if (victim is not null)
        {
            Note(Happening.Killed, victim);
        }

        var late = _copies.Where(copy => copy != victim).OrderBy(_ => _random.Next()).Take(lateCount).ToList();
        late.ForEach(copy => Simulation.Network.Cut(_writer.Server.Address, copy.Machine.Address));
        var isSaved = WriteAndRead();
        foreach (var copy in late)
        {
            Watch(static () => false, _random.Between(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(60)));
            Simulation.Network.Heal(_writer.Server.Address, copy.Machine.Address);
        }

        Watch(static () => false, TimeSpan.FromMilliseconds(50));
        if (victim is not null)
        {
            BringBack(victim, isSaved);
        }

        return new Story([.. _events]);
    }

    private bool WriteAndRead()
    {
        var written = Ask(_writer, Write("coffee", _w));
        Require(written.Outcome is CqlOutcome.Ok or CqlOutcome.Unavailable, written.Text);
        Note(written.Outcome == CqlOutcome.Ok ? Happening.Saved : Happening.WriteRefused);
        if (written.Outcome != CqlOutcome.Ok)
        {
            return false;
        }

        var read = Ask(_reader, Read(_r));
        Note((read.Outcome, read.Rows is [[{ } value]] ? Encoding.UTF8.GetString(value) : null) switch
        {
            (CqlOutcome.Ok, "tea") => Happening.ReturnedTea,
            (CqlOutcome.Ok, "coffee") => Happening.ReturnedCoffee,
            (CqlOutcome.Unavailable, _) => Happening.ReadRefused,
            _ => throw new SimulationViolationException($"The read ended as {read.Outcome}: {read.Text}"),
        });
        return true;
    }

    private void BringBack(SimulatedNode victim, bool isSaved)
    {
        Watch(static () => false, TimeSpan.FromSeconds(1));
        victim.Start();
        Note(Happening.Back, victim);
        Require(!isSaved || Watch(() => _events[^1].What == Happening.Hinted, MaxWait), "no hint arrived");
        AwaitAlive(_n + 2);
        _cluster.AwaitServing(MaxWait);
        Require(_cluster.AwaitHandedOff(MaxWait), "hints still wait");
    }

    private void AwaitAlive(int count)
    {
        bool Knows(SimulatedNode node) => node.Node is not { } running
            || (running.Liveness is { } liveness && running.Metadata.Nodes.Keys.Count(liveness.IsAlive) == count);
        Require(Simulation.RunUntil(() => _cluster.Nodes.All(Knows), MaxWait), $"not all nodes see {count} alive");
    }

    /// <summary>Called when a request arrives at <paramref name="node"/>, or its reply arrives at the sender.</summary>
    private void Observe(SimulatedNode node, Verb verb, PeerFrameKind kind)
    {
        var copy = Array.IndexOf(_copies, node) + 1;
        switch (verb, kind)
        {
            case (Verb.Mutate or Verb.MutateStamped, PeerFrameKind.Request) when Holds(node, "coffee"):
                Note(Happening.WrittenAgain, node);
                break;
            case (Verb.Mutate or Verb.MutateStamped, PeerFrameKind.Request):
                _arrived.TryAdd(copy, Happening.Written);
                break;
            case (Verb.ReadRepair or Verb.Replay, PeerFrameKind.Request) when Holds(node, "tea"):
                _arrived.TryAdd(copy, verb == Verb.Replay ? Happening.Hinted : Happening.Repaired);
                break;
            case (Verb.Mutate or Verb.MutateStamped, PeerFrameKind.Reply) when !_events.Exists(static one => one.What == Happening.Saved):
                Note(Happening.Acknowledged, node);
                break;

            // A replica whose digest differs is asked again for its rows. Record only the first request.
            case (Verb.Read, PeerFrameKind.Request) when !_events.Exists(one => one.Copy == copy && one.What is Happening.AskedTea or Happening.AskedCoffee):
                Note(Holds(node, "tea") ? Happening.AskedTea : Happening.AskedCoffee, node);
                break;
        }
    }

    /// <summary>Runs the cluster and records the moment at which each replica's store has the new value.</summary>
    private bool Watch(Func<bool> until, TimeSpan limit) => Simulation.RunUntil(
        () =>
        {
            foreach (var (copy, cause) in _arrived.Where(one => one.Key > 0 && Holds(_copies[one.Key - 1], "coffee")).ToList())
            {
                _arrived.Remove(copy);
                Note(cause, _copies[copy - 1]);
            }

            return until();
        },
        limit);

    private CqlAnswer Ask(CqlClient client, CqlRequest request)
    {
        CqlAnswer? answer = null;
        async Task AskAsync() => answer = await client.QueryAsync(request, MaxWait);
        _client.Post(() => _ = AskAsync());
        Require(Watch(() => answer is not null, MaxWait * 2), $"no answer to {request.Statement}");
        return answer!;
    }

    private void Insist(CqlRequest request) =>
        Require(Simulation.Insist(_client, _cluster.CqlAddresses, request, MaxWait).Outcome == CqlOutcome.Ok, $"{request.Statement} failed");

    private CqlRequest Write(string value, int required) => new($"UPDATE s.kv SET v = '{value}' WHERE k = 1", One, ++_timestamp) { Required = required };

    private static CqlRequest Read(int required) => new("SELECT v FROM s.kv WHERE k = 1", One) { Required = required };

    private void Note(Happening what, SimulatedNode? node = null) =>
        _events.Add(new StoryEvent(what, Array.IndexOf(_copies, node) + 1, (Simulation.NowTicks - _began) / TimeSpan.TicksPerMillisecond));

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new SimulationViolationException($"N = {_n}, W = {_w}, R = {_r}: {otherwise}. So far: {new Story(_events)}");
        }
    }
}
