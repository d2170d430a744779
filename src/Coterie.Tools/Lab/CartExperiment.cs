using System.Text;
using Coterie.Model.Consistency;

namespace Coterie.Tools.Lab;

/// <summary>
/// Keeps one cart in an ordinary table and in an add-wins table, splits the network, changes the cart on both sides, heals the network, and
/// counts the lost items. The tables stay until the next run, so that they can be inspected.
/// </summary>
/// <param name="nodes">The number of nodes, at least three. Each holds a replica, so that both sides of the split have one.</param>
/// <param name="report">Called at the start, after each step, and with the result.</param>
public sealed class CartExperiment(ICartCluster cluster, int nodes, string laptopNode, string phoneNode, Action<CartReport> report)
{
    public const string Keyspace = "coterie_lab_cart";

    private const string Ordinary = $"{Keyspace}.ordinary";
    private const string AddWins = $"{Keyspace}.add_wins";
    private const string Customer = "'c1'";

    private readonly List<CartStage> _steps = [];

    /// <summary>The items that were added and that no removal has seen.</summary>
    private readonly SortedSet<string> _wanted = new(StringComparer.Ordinal);

    private bool _isSplit;
    private int _lines;

    /// <summary>Runs all steps. The network is healed even if a step fails.</summary>
    public async Task<CartReport> RunAsync()
    {
        Report(null);
        await CreateTablesAsync();
        await AddAsync(CartAction.Fill, CartDevice.Laptop, "milk", "tea");
        await cluster.SplitAsync();
        _isSplit = true;
        try
        {
            await NoteAsync(CartAction.Split, null, []);
            await AddAsync(CartAction.Add, CartDevice.Phone, "coffee");
            await RemoveAsync(CartDevice.Phone, "milk");
            await RemoveAsync(CartDevice.Laptop, null);
            await AddAsync(CartAction.Add, CartDevice.Laptop, "sugar");
        }
        finally
        {
            await cluster.HealAsync();
        }

        _isSplit = false;
        await NoteAsync(CartAction.Heal, null, []);
        var end = _steps[^1].Laptop;
        return Report(new CartItems([.. _wanted.Except(end.Ordinary)], [.. _wanted.Except(end.AddWins)]));
    }

    private static string Text(byte[] value) => Encoding.UTF8.GetString(value);

    private async Task CreateTablesAsync()
    {
        string[] statements =
        [
            $"DROP KEYSPACE IF EXISTS {Keyspace}",
            $"CREATE KEYSPACE IF NOT EXISTS {Keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {nodes}}}",
            $"CREATE TABLE IF NOT EXISTS {Ordinary} (customer text, sku text, quantity int, PRIMARY KEY (customer, sku))",
            $"CREATE TABLE IF NOT EXISTS {AddWins} (customer text, sku text, line uuid, quantity int, PRIMARY KEY (customer, sku, line)) "
                + "WITH conflicts = 'add_wins'",
        ];
        foreach (var statement in statements)
        {
            await AskAsync(CartDevice.Laptop, statement);
        }
    }

    private async Task AddAsync(CartAction action, CartDevice device, params string[] items)
    {
        foreach (var item in items)
        {
            // The tables are new, so a counter makes the line unique.
            var line = new Guid(++_lines, 0, 0x4000, 0x80, 0, 0, 0, 0, 0, 0, 0);
            await AskAsync(device, $"INSERT INTO {Ordinary} (customer, sku, quantity) VALUES ({Customer}, '{item}', 1)");
            await AskAsync(device, $"INSERT INTO {AddWins} (customer, sku, line, quantity) VALUES ({Customer}, '{item}', {line}, 1)");
            _wanted.Add(item);
        }

        await NoteAsync(action, device, items);
    }

    /// <summary>Deletes the item or the partition from the ordinary table, and the lines that the device reads from the add-wins table.</summary>
    /// <param name="item">Null to empty the cart.</param>
    private async Task RemoveAsync(CartDevice device, string? item)
    {
        var where = $"WHERE customer = {Customer}{(item is null ? "" : $" AND sku = '{item}'")}";
        var seen = await AskAsync(device, $"SELECT sku, line FROM {AddWins} {where}");
        await AskAsync(device, $"DELETE FROM {Ordinary} {where}");
        foreach (var row in seen)
        {
            var (sku, line) = (Text(row[0]), new Guid(row[1], bigEndian: true));
            await AskAsync(device, $"DELETE FROM {AddWins} WHERE customer = {Customer} AND sku = '{sku}' AND line = {line}");
            _wanted.Remove(sku);
        }

        await NoteAsync(item is null ? CartAction.Empty : CartAction.Remove, device, [.. seen.Select(static row => Text(row[0]))]);
    }

    private async Task NoteAsync(CartAction action, CartDevice? device, IReadOnlyList<string> items)
    {
        _steps.Add(new CartStage(action, device, items, await ReadAsync(CartDevice.Laptop), await ReadAsync(CartDevice.Phone)));
        Report(null);
        await cluster.PauseAsync();
    }

    private async Task<CartItems> ReadAsync(CartDevice device) => new(await ReadAsync(device, Ordinary), await ReadAsync(device, AddWins));

    private async Task<IReadOnlyList<string>> ReadAsync(CartDevice device, string table) =>
        [.. (await AskAsync(device, $"SELECT sku FROM {table} WHERE customer = {Customer}")).Select(static row => Text(row[0]))];

    /// <summary>The phone's side has one replica during the split, and the laptop's side has a majority.</summary>
    private Task<IReadOnlyList<byte[][]>> AskAsync(CartDevice device, string statement) => cluster.AskAsync(
        device, statement, !_isSplit ? ConsistencyLevel.All : device == CartDevice.Phone ? ConsistencyLevel.One : ConsistencyLevel.Quorum);

    private CartReport Report(CartItems? lost)
    {
        var state = new CartReport(laptopNode, phoneNode, [.. _steps], lost);
        report(state);
        return state;
    }
}
