using System.Net;
using Coterie.Clients;
using Coterie.Clients.Carts;
using Coterie.Clients.Feeds;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

public enum CheckoutMistake
{
    None,

    /// <summary>Orders are stored without claims on their lines.</summary>
    NoClaims,

    /// <summary>A checkout deletes all lines of its view, although the stored order may have fewer.</summary>
    DeletesView,
}

/// <summary>
/// Simulates devices that share one customer's <see cref="CartStore"/> at ONE. They check out stale views of the cart, reuse each
/// other's order ids with different views, and crash during checkouts. Each line has a different product, which identifies it.
/// </summary>
public sealed class CheckoutWorkload(SimulatedCluster cluster, string keyspace, TimeSpan tick, CheckoutMistake mistake)
{
    private const int Devices = 4;
    private const string Customer = "c";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly DotNetClients _clients = new(cluster, ClientKind.DotNet, keyspace) { Settings = "Local Datacenter=dc1" };
    private readonly Random _random = cluster.Simulation.RandomStream("checkouts");
    private readonly List<SimulatedMachine> _machines = [];
    private readonly HashSet<string> _added = [];
    private readonly HashSet<string> _mayBeRemoved = [];
    private readonly HashSet<string> _removed = [];
    private readonly List<(Guid Id, string Lines)> _results = [];
    private SimulatedProcess _supervisor = null!;
    private int _additions;
    private int _checkouts = 1;
    private bool _isStopped;

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    /// <summary>Whether a checkout has returned an order.</summary>
    public bool HasOrder => _results.Exists(static result => result.Lines.Length > 0);

    public void Start(Replication replication)
    {
        _supervisor = MachineOf(0).Start();
        _clients.Prepare(_supervisor, () => CreateAsync(replication), Limit);
        _machines.AddRange(Enumerable.Range(1, Devices).Select(MachineOf));
        StartDevices();
    }

    public void StartDevices()
    {
        _isStopped = false;
        _machines.ForEach(StartDevice);
    }

    public void Stop()
    {
        _machines.ForEach(static machine => machine.Crash(silent: false));
        _isStopped = true;
    }

    /// <param name="losesDisks">Whether a write at ONE may have been lost with a disk. Orders must survive that.</param>
    /// <returns>The first violation; null if there is none.</returns>
    public string? Check(bool losesDisks)
    {
        var (cart, orders) = cluster.Simulation.Run(_supervisor, () => _clients.Of(_supervisor).RetryAsync(ReadAllAsync, default), Limit);
        var places = orders.SelectMany(static order => order.Cart.Lines).Concat(cart.Lines).CountBy(static line => line.Sku).ToDictionary();
        HashSet<string> added = losesDisks ? [] : _added, removed = losesDisks ? [] : _removed;
        string[] violations =
        [
            .. places.Where(static line => line.Value > 1).Select(static line => $"line {line.Key} is in several places"),
            .. added.Except(_mayBeRemoved).Except(places.Keys).Select(static line => $"line {line} is lost"),
            .. removed.Intersect(cart.Quantities.Keys).Select(static line => $"line {line} is back"),
            .. _results.Where(result => result.Lines != LinesOf(orders.Find(order => order.Id == result.Id)))
                .Select(static result => $"checkout {result.Id} returned [{result.Lines}], which is not the stored order"),
        ];
        return violations.FirstOrDefault() ?? (orders.Count == 0 ? "no order was placed" : null);
    }

    private static string LinesOf(CartOrder? order) => string.Join(' ', order?.Cart.Quantities.Keys.Order().ToList() ?? []);

    private static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);

    private SimulatedMachine MachineOf(int number) => new(
        cluster.Simulation, $"shopper {number}", 4100 + number, new IPAddress([10, 0, 41, (byte)(number + 1)]),
        new() { Offset = TimeSpan.FromSeconds(10 * number) });

    private CartStore StoreOf(SimulatedProcess process, Consistency level) =>
        new(_clients.Of(process), "carts", new() { Consistency = level, Timeout = TimeSpan.FromSeconds(3) }) { OrdersTable = "orders" };

    private async Task CreateAsync(Replication replication)
    {
        var statement = $"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {replication}";
        await _clients.Of(_supervisor).ExecuteAsync(CqlStatement.FromText(statement));
        await StoreOf(_supervisor, Consistency.Quorum).CreateTableAsync();
    }

    private async Task<(Cart, List<CartOrder>)> ReadAllAsync()
    {
        var store = StoreOf(_supervisor, Consistency.All);

        // A read at SERIAL completes a pending proposal.
        await store.ReadOrderAsync(Customer, IdOf(1));
        var orders = new List<CartOrder>();
        await foreach (var order in store.ReadOrdersAsync(Customer))
        {
            orders.Add(order);
        }

        return (await store.ReadAsync(Customer), orders);
    }

    private void StartDevice(SimulatedMachine machine)
    {
        var process = machine.Start();
        process.Post(async () =>
        {
            while (true)
            {
                try
                {
                    await ShopAsync(machine, process, StoreOf(process, Consistency.One));
                    Succeeded++;
                }
                catch (CoterieException e) when (e is NotAppliedException or UnknownOutcomeException)
                {
                    Failed++;
                }
            }
        });
    }

    private async Task ShopAsync(SimulatedMachine machine, SimulatedProcess process, CartStore store)
    {
        var added = $"{++_additions}";
        await store.AddAsync(Customer, added, id: IdOf(_additions));
        _added.Add(added);
        var seen = await store.ReadAsync(Customer);

        // All devices act at the same ticks, so that they race.
        var sinceStart = (long)cluster.Simulation.Now.TotalMilliseconds;
        await Task.Delay(TimeSpan.FromMilliseconds(tick.TotalMilliseconds - (sinceStart % tick.TotalMilliseconds)), process.Time);
        if (_random.Next(5) == 0 && seen.Lines is [var first, ..])
        {
            _mayBeRemoved.Add(first.Sku);
            await store.RemoveAsync(seen, first.Sku);
            _removed.Add(first.Sku);
            return;
        }

        if (_random.Next(5) == 0)
        {
            _supervisor.Post(async () => await CrashSoonAsync(machine));
        }

        await CheckOutAsync(process, store, seen, IdOf(_random.Next(3) == 0 ? _checkouts : ++_checkouts));
    }

    private async Task CheckOutAsync(SimulatedProcess process, CartStore store, Cart seen, Guid id)
    {
        var db = _clients.Of(process);
        var deletes = seen.Lines.Select(
            static line => (CqlStatement)$"DELETE FROM carts WHERE customer = {Customer} AND sku = {line.Sku} AND line = {line.Line}");
        if (mistake == CheckoutMistake.NoClaims)
        {
            var lines = seen.Lines.ToDictionary(static line => line.Sku, static line => new[] { line.Line });
            CqlStatement insert = $"INSERT INTO orders (customer, kind, id, sku, lines) VALUES ({Customer}, 'order', {id}, '', {lines})";
            await (lines.Count > 0 ? db.ExecuteAsync(CqlStatement.Batch([insert, .. deletes])) : Task.CompletedTask);
            return;
        }

        var attempts = 0;
        var order = await store.PlaceOrderAsync(seen, id, _ => $"{++attempts}");
        _results.Add((id, LinesOf(order)));
        cluster.Probes.Hit((order, attempts) switch
        {
            (null, _) => "checkout without lines",
            (_, 0) => "checkout repeated",
            (_, 1) => "checkout",
            _ => "checkout of the remaining lines",
        });
        if (mistake == CheckoutMistake.DeletesView && seen.Lines.Count > 0)
        {
            await db.ExecuteAsync(CqlStatement.Batch([.. deletes]));
        }
    }

    private async Task CrashSoonAsync(SimulatedMachine machine)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(60)), _supervisor.Time);
        if (!_isStopped)
        {
            machine.Crash(silent: false);
            StartDevice(machine);
        }
    }
}
