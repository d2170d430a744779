using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>
/// Devices whose clocks are an hour apart share carts. They add lines, retry adds, remove the lines of a product that they have read, and
/// check out all that they have read. Every request carries the timestamp of its device, as a driver's does.
/// </summary>
public sealed class CartWorkload
{
    public const int GraceSeconds = 60;

    private const string Table = "sim.cart";

    private static readonly string[] Skus = ["tea", "coffee", "milk"];
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Adds are retried only within the grace period, with time to spare for the request to reach its coordinator.</summary>
    private static readonly TimeSpan RetryFor = TimeSpan.FromSeconds(GraceSeconds * 2 / 3);

    private readonly SimulatedCluster _cluster;
    private readonly CartWorkloadOptions _options;
    private readonly SeededRandom _random;
    private readonly CartHistory _history = new();
    private readonly List<Attempt> _retries = [];

    /// <summary>The writes acknowledged at ONE, with the number of disks that had been lost when each was sent.</summary>
    private readonly List<(CartLine Line, bool IsRemoval, long DisksLost)> _atOne = [];

    /// <summary>The lines whose removal was acknowledged. They are not removed again, which would hide their return.</summary>
    private readonly HashSet<int> _removed = [];

    public CartWorkload(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes, CartWorkloadOptions options)
    {
        _cluster = cluster;
        _options = options;
        _random = cluster.Simulation.RandomStream("carts");
        Clients = new ClientPool(cluster.Simulation, nodes, _random, options.Devices, network: 25, TimeSpan.FromHours(1));
    }

    public ClientPool Clients { get; }

    /// <summary>The first violation; null if there is none.</summary>
    public string? Wrong => Clients.Wrong ?? _history.Wrong ?? WrongSum;

    private string? WrongSum { get; set; }

    private long Now => _cluster.Simulation.NowTicks;

    private long DisksLost => _cluster.DisksLost;

    public void CreateTable(Replication replication, TimeSpan limit) => Clients.Prepare(
        [
            $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {replication}",
            $"CREATE TABLE IF NOT EXISTS {Table} (customer int, sku text, line uuid, quantity int, number int, "
                + $"PRIMARY KEY (customer, sku, line)) WITH conflicts = '{_options.Conflicts}' AND gc_grace_seconds = {GraceSeconds}",
        ],
        limit);

    public void Start() => Clients.Start(ActAsync, _options.ThinkTime);

    /// <summary>
    /// Reads every cart at ALL, line by line and as sums. Call it after healing. The writes acknowledged at ONE must now be seen too,
    /// unless a disk was lost after they were sent: it may have held their only copy.
    /// </summary>
    public void ReadBack(TimeSpan limit)
    {
        foreach (var (line, isRemoval, _) in _atOne.Where(write => write.DisksLost == DisksLost))
        {
            MarkCertain(line, isRemoval);
        }

        for (var cart = 0; cart < _options.Carts; cart++)
        {
            var invoked = Now;
            var summing = $"SELECT sku, sum(quantity) FROM {Table} WHERE customer = {cart} GROUP BY sku";
            if (Clients.Insist(Selection(cart), RegisterWorkloadOptions.All, limit) is not { } lines
                || Clients.Insist(summing, RegisterWorkloadOptions.All, limit) is not { } sums)
            {
                return;
            }

            var rows = Observe(cart, lines, isQuorum: true, invoked);
            var expected = rows.GroupBy(static row => row.Line.Sku)
                .Select(static sku => (sku.Key, sku.Sum(static row => row.Line.Quantity)));
            if (!sums.Rows.Select(static row => (Encoding.UTF8.GetString(row[0]!), Int(row[1]))).SequenceEqual(expected))
            {
                WrongSum ??= $"the sums of cart {cart} are not those of its lines, {string.Join(", ", expected)}";
            }
        }
    }

    private static string Selection(int cart) => $"SELECT number, sku, quantity, line FROM {Table} WHERE customer = {cart}";

    private static bool IsAtQuorum(int cart) => cart % 2 == 0;

    private static ushort LevelOf(int cart) => IsAtQuorum(cart) ? RegisterWorkloadOptions.Quorum : RegisterWorkloadOptions.One;

    private static int Int(byte[]? value) => BinaryPrimitives.ReadInt32BigEndian(value);

    private Task ActAsync(CqlClient connection, int device)
    {
        var (cart, sku) = (_random.Next(_options.Carts), Skus[_random.Next(Skus.Length)]);
        _retries.RemoveAll(attempt => Now - attempt.Began > RetryFor.Ticks);
        return _random.NextDouble() switch
        {
            < 0.2 when _retries.Count > 0 => RetryAsync(connection, device),
            < 0.6 => AddAsync(connection, device, new(_history.Add(cart, sku, _random.Next(1, 4)), NewTag(), Now)),
            < 0.9 => ReadAsync(connection, cart),
            < 0.98 => RemoveAsync(connection, device, cart, sku),
            _ => RemoveAsync(connection, device, cart, sku: null),
        };
    }

    private async Task AddAsync(CqlClient connection, int device, Attempt attempt)
    {
        var line = attempt.Line;
        var statement = $"INSERT INTO {Table} (customer, sku, line, quantity, number) "
            + $"VALUES ({line.Cart}, '{line.Sku}', {attempt.Tag}, {line.Quantity}, {line.Number})";

        // Some acknowledged adds are retried too, as if the answer had been lost on its way to the application.
        if (!await WriteAsync(connection, device, statement, [line], isRemoval: false) || _random.Chance(0.4))
        {
            _retries.Add(attempt);
        }
    }

    /// <summary>Retries an add with a new timestamp. Old adds are preferred, since their lines have more often been removed.</summary>
    private Task RetryAsync(CqlClient connection, int device)
    {
        var attempt = _retries[Math.Min(_random.Next(_retries.Count), _random.Next(_retries.Count))];
        _retries.Remove(attempt);
        _cluster.Probes.Hit(_removed.Contains(attempt.Line.Number) ? "add retried after its removal" : "add retried");
        return AddAsync(connection, device, _options.RetriesWithNewTags ? attempt with { Tag = NewTag() } : attempt);
    }

    private async Task<List<Seen>> ReadAsync(CqlClient connection, int cart)
    {
        var invoked = Now;
        var order = _random.Chance(0.25) ? " ORDER BY sku DESC" : "";
        var answer = await Clients.QueryAsync(connection, new CqlRequest(Selection(cart) + order, LevelOf(cart)), RequestTimeout);
        return answer.Outcome == CqlOutcome.Ok ? Observe(cart, answer, IsAtQuorum(cart), invoked) : [];
    }

    /// <summary>Reads the cart, waits while other devices go on, and removes what it has read.</summary>
    /// <param name="sku">The product to remove; null to check out the whole cart.</param>
    private async Task RemoveAsync(CqlClient connection, int device, int cart, string? sku)
    {
        var seen = await ReadAsync(connection, cart);
        await Clients.PauseAsync(device, _options.ThinkTime * 4);
        seen.RemoveAll(row => (sku is not null && row.Line.Sku != sku) || _removed.Contains(row.Line.Number));
        if (seen.Count == 0)
        {
            return;
        }

        var lines = seen.ConvertAll(static row => row.Line);
        lines.ForEach(line => line.RemovalBegun ??= Now);
        var keys = sku is null
            ? $"(sku, line) IN ({string.Join(", ", seen.Select(static row => $"('{row.Line.Sku}', {row.Tag})"))})"
            : $"sku = '{sku}' AND line IN ({string.Join(", ", seen.Select(static row => row.Tag))})";
        if (await WriteAsync(connection, device, $"DELETE FROM {Table} WHERE customer = {cart} AND {keys}", lines, isRemoval: true))
        {
            _removed.UnionWith(lines.Select(static line => line.Number));
        }
    }

    /// <summary>Writes to lines of one cart. Returns whether the write was acknowledged.</summary>
    private async Task<bool> WriteAsync(CqlClient connection, int device, string statement, List<CartLine> lines, bool isRemoval)
    {
        var (cart, disksLost) = (lines[0].Cart, DisksLost);
        var answer = await Clients.QueryAsync(connection, new CqlRequest(statement, LevelOf(cart), Clients.Stamp(device)), RequestTimeout);
        if (answer.Outcome != CqlOutcome.Ok)
        {
            return false;
        }

        if (IsAtQuorum(cart))
        {
            lines.ForEach(line => MarkCertain(line, isRemoval));
        }
        else
        {
            _atOne.AddRange(lines.Select(line => (line, isRemoval, disksLost)));
        }

        return true;
    }

    private void MarkCertain(CartLine line, bool isRemoval)
    {
        if (isRemoval)
        {
            line.Removed ??= Now;
        }
        else
        {
            line.Added ??= Now;
        }
    }

    private List<Seen> Observe(int cart, CqlAnswer answer, bool isQuorum, long invoked)
    {
        var rows = answer.Rows.Select(static row => (Int(row[0]), Encoding.UTF8.GetString(row[1]!), Int(row[2])));
        _history.Observe(cart, [.. rows], isQuorum, invoked, Now);
        return _history.Wrong is null
            ? [.. answer.Rows.Select(row => new Seen(_history[Int(row[0])], new Guid(row[3], bigEndian: true)))]
            : [];
    }

    private Guid NewTag()
    {
        Span<byte> bytes = stackalloc byte[16];
        _random.NextBytes(bytes);
        return new Guid(bytes);
    }

    private sealed record Attempt(CartLine Line, Guid Tag, long Began);

    private sealed record Seen(CartLine Line, Guid Tag);
}
