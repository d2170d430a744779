using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Model.Time;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Clients write and read a few registers through random nodes and record the history. Each write is a batch that updates the register and
/// inserts a row that is never overwritten, from which its timestamp can be read back later.
/// </summary>
public sealed class RegisterWorkload
{
    public const string TableName = "registers";

    private readonly Simulation _simulation;
    private readonly IReadOnlyList<IPEndPoint> _nodes;
    private readonly RegisterWorkloadOptions _options;
    private readonly SeededRandom _random;
    private readonly RegisterHistory[] _histories;
    private readonly string?[] _seen;
    private readonly RunningClients _clients;
    private int _sequence;
    private int _reads;

    /// <param name="nodes">The nodes' CQL addresses. An element may change during the run, when that node moves.</param>
    public RegisterWorkload(Simulation simulation, IReadOnlyList<IPEndPoint> nodes, RegisterWorkloadOptions options)
    {
        _simulation = simulation;
        _nodes = nodes;
        _options = options;
        _random = simulation.RandomStream($"workload{options.RowPrefix}");
        _histories = [.. Enumerable.Range(0, options.Keys).Select(static _ => new RegisterHistory())];
        _seen = new string?[options.Keys];
        _clients = new RunningClients(simulation, nodes);
        for (var client = 1; client <= options.Clients; client++)
        {
            var skew = options.ClientSkew * ((_random.NextDouble() * 2) - 1);
            _clients.Add($"c{client}", (100 * options.Network) + client, options.Network, new SimulatedClock { Offset = skew });
        }
    }

    /// <summary>Statements that the server rejected as invalid. There should be none.</summary>
    public List<string> Refusals { get; } = [];

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    public IReadOnlyList<RegisterHistory> Histories => _histories;

    private string Table => $"{_options.Keyspace}.{TableName}";

    private string Prefix => _options.RowPrefix;

    /// <summary>Creates the keyspace and table, retrying while the cluster bootstraps.</summary>
    public void CreateTable(Replication replication, string readRepair, TimeSpan limit)
    {
        var kind = _options.Timestamps == TimestampSource.Leader ? " AND consistency = 'global'" : "";
        var further = (_options.Timestamps == TimestampSource.Server ? " AND timestamps = 'server'" : "")
            + (_options.SpeculativeRetry is { } retry ? $" AND speculative_retry = '{retry}'" : "");
        string[] statements =
        [
            $"CREATE KEYSPACE IF NOT EXISTS {_options.Keyspace} WITH replication = {replication}{kind}",
            $"CREATE TABLE IF NOT EXISTS {Table} (k int, c text, v text, PRIMARY KEY (k, c)) WITH read_repair = '{readRepair}'{further}",
        ];
        _clients.Prepare(statements, RegisterWorkloadOptions.Quorum, limit);
    }

    public void Start() => _clients.Start(RunClientAsync);

    public void Stop(TimeSpan limit) => _clients.Stop(limit);

    /// <summary>Requires a write to every register to be acknowledged within the time limit. Call it after healing.</summary>
    public void WriteAll(TimeSpan limit)
    {
        var condition = _options.Timestamps == TimestampSource.Agreement ? " IF NOT EXISTS" : "";
        for (var key = 0; key < _options.Keys; key++)
        {
            var insert = $"INSERT INTO {Table} (k, c, v) VALUES ({key}, '{Prefix}last', 'last'){condition}";
            var answer = Insist(insert, _options.WriteConsistency, limit);
            if (answer.Outcome != CqlOutcome.Ok)
            {
                throw new SimulationViolationException($"No write {limit} after everything was healed: {answer.Text} (seed {_simulation.Seed})");
            }
        }
    }

    /// <summary>
    /// Reads every register and each write's own row after healing, and learns the server-assigned timestamps from them. Fails if the
    /// cluster does not reply within the limit.
    /// </summary>
    public void ReadBack(ushort consistency, TimeSpan limit)
    {
        for (var key = 0; key < _options.Keys; key++)
        {
            var invoked = _simulation.NowTicks;
            var answer = Insist($"SELECT c, v, writetime(v) FROM {Table} WHERE k = {key}", consistency, limit);
            if (answer.Outcome != CqlOutcome.Ok)
            {
                throw new SimulationViolationException($"Not answered {limit} after everything was healed: {answer.Text} (seed {_simulation.Seed})");
            }

            Learn(_histories[key], answer, invoked);
        }
    }

    /// <summary>Checks each register against the rule, each acknowledged write's own row, and each timestamp that was read.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check(RegisterRule rule)
    {
        int[] views = _options.IsJudgedPerDatacenter ? [.. Enumerable.Range(1, _options.Datacenters)] : [RegisterHistory.Everywhere];
        if (Refusals.Count > 0)
        {
            return $"refused: {Refusals[0]}";
        }

        for (var key = 0; key < _options.Keys; key++)
        {
            var history = _histories[key];
            if (rule is RegisterRule.Recency or RegisterRule.Real || _options.Timestamps == TimestampSource.Server)
            {
                LearnLostTimestamps(history);
            }

            if (history.Reads.FirstOrDefault(read => !read.IsRefusal && read.Value is { } value && history.Find(value) is { } write && !IsStampOf(write, read.Timestamp)) is { } odd)
            {
                return $"key {key}: {odd} tells another timestamp than {history.Find(odd.Value!)!.Timestamp}\n{history.Describe(60)}";
            }

            if (views.Select(view => CheckRegister(history, rule, view)).FirstOrDefault(static wrong => wrong is not null) is { } wrong)
            {
                return $"key {key}: {wrong}\n{history.Describe(60)}";
            }
        }

        return LostRow;
    }

    /// <summary>
    /// A failed write can be read and then lose its own row with a disk, since read repair copies only the register. Only reads then have
    /// its timestamp. With server timestamps, its second round can be lost like that too, which leaves the first one's lower timestamp.
    /// </summary>
    private void LearnLostTimestamps(RegisterHistory history)
    {
        var hasRounds = _options.Timestamps == TimestampSource.Server;
        foreach (var write in history.Writes.Where(write => write.Acknowledged is null && (write.Timestamp is null || hasRounds)))
        {
            var reads = history.Reads.Where(read => read.Value == write.Value);
            write.Timestamp = reads.Select(static read => read.Timestamp).Append(write.Timestamp).Max();
        }
    }

    /// <summary>True if the write could have had this timestamp. The server may retry a write with a later one.</summary>
    private bool IsStampOf(RegisterWrite write, long? timestamp) =>
        timestamp == write.Timestamp || (_options.Timestamps == TimestampSource.Server && timestamp < write.Timestamp);

    private string? CheckRegister(RegisterHistory history, RegisterRule rule, int datacenter)
    {
        var operations = history.Operations(datacenter);
        if (RegisterChecker.Check(operations, rule) is { } violation)
        {
            var read = history.ReadsIn(datacenter)[operations.Where(static o => o.Kind == OperationKind.Read).ToList().IndexOf(violation.Read)];
            return $"{read}: {violation.Why}";
        }

        if (RegisterChecker.Check(history.AgedOperations(datacenter), RegisterRule.Recency) is { } aged)
        {
            return $"a read that accepts an age, counted from {new TimeSpan(aged.Read.Invoked)}: {aged.Why}";
        }

        var stamped = _options.Timestamps switch
        {
            TimestampSource.Server => history.FirstStampThatWentBack(static _ => "one of the nodes", static write => write.Acknowledged is not null),
            TimestampSource.ServerAlone => history.FirstStampThatWentBack(static write => write.Coordinator),
            TimestampSource.Leader or TimestampSource.Agreement =>
                history.FirstStampThatWentBack(static _ => "the group") ?? history.FirstWriteAfterAnotherThanExpected()
                ?? CheckEventualReads(history),
            _ => null,
        };
        if (stamped is not null)
        {
            return stamped;
        }

        // At any client consistency level, the final read of all replicas of a healed cluster must see every acknowledged write.
        var last = operations.FindLastIndex(static o => o.Kind == OperationKind.Read);
        return rule != RegisterRule.Real || last < 0
            ? null
            : RegisterChecker.Check([.. operations.Where((o, at) => o.Kind == OperationKind.Write || at == last)], RegisterRule.Recency)?.Why;
    }

    private static string? CheckEventualReads(RegisterHistory history) =>
        RegisterChecker.Check(history.EventualOperations(), RegisterRule.Real) is { } violation ? $"a read at ONE: {violation.Why}" : null;

    /// <summary>Describes an acknowledged write whose own row was missing at the end, or null if there is none.</summary>
    public string? LostRow { get; private set; }

    private async Task RunClientAsync(SimulatedProcess client, int number)
    {
        // Each client uses only the nodes of its home data centre; see SimulatedClusterOptions.DatacenterOf.
        var home = number % _options.Datacenters;
        var nodes = Enumerable.Range(0, _nodes.Count).Where(index => index % _options.Datacenters == home).ToArray();
        var connections = Array.ConvertAll(nodes, node => new CqlClient(client, _nodes[node]));
        while (!_clients.AreStopping)
        {
            var key = _random.Next(_options.Keys);
            var at = _random.Next(connections.Length);
            if (!connections[at].Server.Equals(_nodes[nodes[at]]))
            {
                connections[at].Close();
                connections[at] = new CqlClient(client, _nodes[nodes[at]]);
            }

            var connection = connections[at];
            if (_random.Chance(_options.WriteShare))
            {
                await (_options.ConditionalShare > 0 && _random.Chance(_options.ConditionalShare)
                    ? WriteIfAsync(client, connection, key)
                    : WriteAsync(client, connection, key, home + 1));
            }
            else
            {
                await ReadAsync(connection, key, home + 1);
            }

            await Task.Delay(_random.Between(TimeSpan.Zero, _options.ThinkTime), client.Time);
        }

        _clients.End();
    }

    private async Task WriteAsync(SimulatedProcess client, CqlClient connection, int key, int datacenter)
    {
        var value = $"{client.Name}-{_sequence++:x4}";
        var timestamp = _options.Timestamps == TimestampSource.Client ? Stamp(client) : (long?)null;
        var write = _histories[key].BeginWrite(value, timestamp, connection.Server.ToString(), _simulation.NowTicks, datacenter);
        var batch = $"BEGIN BATCH INSERT INTO {Table} (k, c, v) VALUES ({key}, '{Prefix}', '{value}'); "
            + $"INSERT INTO {Table} (k, c, v) VALUES ({key}, '{Prefix}{value}', '{value}'); APPLY BATCH";
        var answer = await connection.QueryAsync(
            new CqlRequest(batch, _options.WriteConsistency, timestamp) { Required = _options.WriteRequired }, _options.RequestTimeout);
        Count(answer, batch);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            write.Acknowledged = _simulation.NowTicks;
        }
        else if (answer.Outcome == CqlOutcome.Unavailable)
        {
            _histories[key].NotApplied(write);
        }
    }

    /// <summary>Does a compare-and-set against the last value that any client saw. A failed condition counts as a read.</summary>
    private async Task WriteIfAsync(SimulatedProcess client, CqlClient connection, int key)
    {
        var value = $"{client.Name}-{_sequence++:x4}";
        var invoked = _simulation.NowTicks;
        var write = _histories[key].BeginConditionalWrite(value, _seen[key], connection.Server.ToString(), invoked);
        var expected = write.Expected is null ? "null" : $"'{write.Expected}'";
        var batch = $"BEGIN BATCH UPDATE {Table} SET v = '{value}' WHERE k = {key} AND c = '{Prefix}' IF v = {expected}; "
            + $"INSERT INTO {Table} (k, c, v) VALUES ({key}, '{Prefix}{value}', '{value}'); APPLY BATCH";
        var answer = await connection.QueryAsync(new CqlRequest(batch, _options.WriteConsistency) { SerialConsistency = _options.SerialConsistency }, _options.RequestTimeout);
        Count(answer, batch);
        if (answer.Outcome == CqlOutcome.Unavailable)
        {
            _histories[key].NotApplied(write);
        }
        else if (answer.Outcome == CqlOutcome.Ok && answer.Rows[0][0] is [1])
        {
            (write.Acknowledged, _seen[key]) = (_simulation.NowTicks, value);
        }
        else if (answer.Outcome == CqlOutcome.Ok)
        {
            // The row has [applied], the key and the value, or only [applied] if the register's row does not exist.
            _histories[key].NotApplied(write);
            var found = answer.Rows[0].Length > 1 ? answer.Rows[0][^1] : null;
            _seen[key] = found is null ? null : Encoding.UTF8.GetString(found);
            _histories[key].AddRead(new RegisterRead(_seen[key], null, invoked, _simulation.NowTicks, connection.Server.ToString()) { IsRefusal = true });
        }
    }

    private async Task ReadAsync(CqlClient connection, int key, int datacenter)
    {
        var invoked = _simulation.NowTicks;
        var select = $"SELECT v, writetime(v) FROM {Table} WHERE k = {key} AND c = '{Prefix}'";
        var isEventual = _options.EventualReadShare > 0 && _random.Chance(_options.EventualReadShare);
        var consistency = isEventual ? RegisterWorkloadOptions.One : _options.ReadConsistency;
        var age = ++_reads % 3 == 0 && _options.MaxStaleness is { } most
            ? TimeSpan.FromMilliseconds((long)most.TotalMilliseconds * (1 + (_reads % 10)) / 10)
            : (TimeSpan?)null;
        consistency = age is not null && consistency == RegisterWorkloadOptions.Serial ? RegisterWorkloadOptions.Quorum : consistency;
        var request = new CqlRequest(select, consistency) { Required = _options.ReadRequired, MaxStaleness = age };
        var answer = await connection.QueryAsync(request, _options.RequestTimeout);
        Count(answer, select);
        if (answer.Outcome == CqlOutcome.Ok)
        {
            var row = answer.Rows.Count == 0 ? null : answer.Rows[0];
            AddRead(_histories[key], row?[0], row?[1], invoked, connection.Server.ToString(), datacenter, isEventual, age);
            _seen[key] = age is null ? _histories[key].Reads[^1].Value : _seen[key];
        }
    }

    private void Count(CqlAnswer answer, string statement)
    {
        if (answer.Outcome == CqlOutcome.Ok)
        {
            Succeeded++;
        }
        else
        {
            Failed++;
        }

        if (answer.Outcome == CqlOutcome.Refused)
        {
            Refusals.Add($"{answer.Text}: {statement}");
        }
    }

    private void Learn(RegisterHistory history, CqlAnswer answer, long invoked)
    {
        var own = new HashSet<string>();
        var rows = answer.Rows.Where(row => Encoding.UTF8.GetString(row[0]!).StartsWith(Prefix, StringComparison.Ordinal)).ToList();
        foreach (var row in rows)
        {
            var name = Encoding.UTF8.GetString(row[0]!)[Prefix.Length..];
            if (name is not ("" or "last"))
            {
                own.Add(name);
                if (history.Find(name) is { } write)
                {
                    write.Timestamp ??= Long(row[2]);
                }
                else
                {
                    LostRow ??= $"a row {name} that nobody wrote, or that was said not to have been applied";
                }
            }
        }

        var register = rows.Find(row => row[0]!.Length == Prefix.Length);
        AddRead(history, register?[1], register?[2], invoked, "the end", RegisterHistory.Everywhere);
        if (history.Writes.FirstOrDefault(write => write.Acknowledged is not null && !own.Contains(write.Value)) is { } lost)
        {
            LostRow ??= $"the row of {lost.Value} is gone, which was acknowledged at {new TimeSpan(lost.Acknowledged!.Value)} by {lost.Coordinator}";
        }
    }

    private void AddRead(
        RegisterHistory history, byte[]? value, byte[]? timestamp, long invoked, string coordinator, int datacenter,
        bool isEventual = false, TimeSpan? age = null) =>
        history.AddRead(new RegisterRead(
            value is null ? null : Encoding.UTF8.GetString(value), Long(timestamp), invoked, _simulation.NowTicks, coordinator, datacenter)
        {
            IsEventual = isEventual || age is not null,
            Age = age,
        });

    private CqlAnswer Insist(string statement, ushort consistency, TimeSpan limit) => _clients.Insist(new CqlRequest(statement, consistency) { SerialConsistency = _options.SerialConsistency }, limit);

    private long Stamp(SimulatedProcess client)
    {
        var microseconds = client.Time.Microseconds();
        var grain = _options.TimestampGrain.Ticks / TimeSpan.TicksPerMicrosecond;
        return microseconds / grain * grain;
    }

    private static long? Long(byte[]? value) => value is null ? null : BinaryPrimitives.ReadInt64BigEndian(value);
}
