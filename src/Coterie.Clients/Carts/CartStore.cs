using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Coterie.Clients.Connections;

namespace Coterie.Clients.Carts;

/// <summary>
/// Shopping carts that lose no addition, at any consistency level and whatever the clocks say. Every write is safe to repeat. It is
/// thread-safe, and needs Coterie and a leaderless keyspace.
/// </summary>
/// <remarks>
/// Each unit is a row of an add-wins table, so a quantity changes only by adding rows or by deleting rows that were read. Replacing a row
/// by a smaller one would let two concurrent lowerings raise the quantity, and a negative row would cancel a later addition.
/// </remarks>
/// <param name="db">The client. The table is in its default keyspace.</param>
/// <param name="table">The table's name. Carts and wish lists, for example, need one each.</param>
/// <param name="options">The options of all requests, such as a consistency level.</param>
public sealed class CartStore(CoterieClient db, string table, RequestOptions? options = null)
{
    /// <summary>The most units that one addition may have.</summary>
    public const int QuantityMax = 1_000;

    /// <summary>The most lines that <see cref="PlaceOrderAsync"/> takes. Each unit is a line.</summary>
    public const int OrderLinesMax = 4_000;

    private readonly CqlName _table = new(table);
    private readonly RequestOptions _options = options ?? RequestOptions.Default;

    /// <summary>The table for orders, which <see cref="PlaceOrderAsync"/> needs. All stores of the same carts must name it.</summary>
    public string? OrdersTable { get; init; }

    private OrderTable Orders => field ??= OrdersTable is null
        ? throw new InvalidOperationException($"Orders need a table: set {nameof(OrdersTable)}")
        : new OrderTable(db, new CqlName(OrdersTable), _options);

    /// <summary>Creates the table, and the <see cref="OrdersTable"/> if that is set, unless they exist.</summary>
    /// <exception cref="InvalidOperationException">Another kind of table has one of the names.</exception>
    public async Task CreateTableAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await db.ExecuteAsync(
            $"CREATE TABLE IF NOT EXISTS {_table} (customer text, sku text, line uuid, PRIMARY KEY (customer, sku, line)) WITH conflicts = 'add_wins'",
            cancellationToken);
        await RequireAsync(_table, ["conflicts = 'add_wins'"], cancellationToken);
        if (OrdersTable is not null)
        {
            await db.ExecuteAsync(Orders.Definition, cancellationToken);
            await RequireAsync(Orders.Name, ["PRIMARY KEY (customer, kind, id, sku)", "default_time_to_live = 0"], cancellationToken);
        }
    }

    /// <summary>Adds units of a product, all or none.</summary>
    /// <param name="customer">The cart's owner.</param>
    /// <param name="sku">The product.</param>
    /// <param name="quantity">From 1 to <see cref="QuantityMax"/>.</param>
    /// <param name="id">Identifies the addition. A call with the same id adds nothing more, even if the units have been removed since.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task AddAsync(string customer, string sku, int quantity = 1, Guid? id = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(quantity);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(quantity, QuantityMax);
        var addition = id ?? Guid.CreateVersion7();
        var inserts = new CqlStatement[quantity];
        for (var unit = 0; unit < quantity; unit++)
        {
            inserts[unit] = $"INSERT INTO {_table} (customer, sku, line) VALUES ({customer}, {sku}, {LineOf(addition, unit)})";
        }

        return db.ExecuteAsync(CqlStatement.UnloggedBatch(inserts), _options, cancellationToken);
    }

    /// <summary>Reads a cart, without the lines that are in an order. It is empty if the customer has none.</summary>
    public async Task<Cart> ReadAsync(string customer, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        var cart = new Cart(customer, await LinesAsync(customer, _options, cancellationToken));
        return OrdersTable is null ? cart : await Orders.UnclaimedAsync(cart, _options, cancellationToken);
    }

    /// <summary>
    /// Lowers a product's quantity in a cart that was read. Two devices that lower the same cart to the same quantity remove the same units.
    /// </summary>
    /// <param name="seen">The cart as it was read.</param>
    /// <param name="sku">The product.</param>
    /// <param name="quantity">The number of those units to keep. Nothing changes if the cart had no more.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task LowerAsync(Cart seen, string sku, int quantity, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(quantity);
        Guid[] surplus = [.. seen.Lines.Where(line => line.Sku == sku).Select(static line => line.Line).Order().Skip(quantity)];
        return surplus.Length == 0 ? Task.CompletedTask : db.ExecuteAsync(Delete(seen, sku, surplus), _options, cancellationToken);
    }

    /// <summary>Removes the units of a product that were read.</summary>
    public Task RemoveAsync(Cart seen, string sku, CancellationToken cancellationToken = default) =>
        LowerAsync(seen, sku, quantity: 0, cancellationToken);

    /// <summary>
    /// Orders those lines of a cart that are still in it. No line is lost or ordered twice, whatever other devices do and wherever the call
    /// fails. It needs a majority of the replicas, and an <see cref="OrdersTable"/>.
    /// </summary>
    /// <param name="seen">The cart as the customer saw it. Later additions stay in the cart.</param>
    /// <param name="id">Identifies this checkout among the customer's. Every call with the same id has the same result.</param>
    /// <param name="details">Gives the text to store with an order of these lines. It is called again if some of them are taken.</param>
    /// <param name="cancellationToken">Cancels the wait. The order may still be stored.</param>
    /// <returns>The stored order, which is what to charge for; null if none of the lines was left.</returns>
    /// <exception cref="UnknownOutcomeException">The order may be stored. Call again with the same id.</exception>
    /// <exception cref="ArgumentException">The order would have more than <see cref="OrderLinesMax"/> lines.</exception>
    public async Task<CartOrder?> PlaceOrderAsync(
        Cart seen, Guid id, Func<Cart, string?>? details = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(id, Guid.Empty);
        await Scheduling.LeaveContext();
        if (await Orders.ReadAsync(seen.Customer, id, cancellationToken) is not { } order)
        {
            var quorum = new RequestOptions { Consistency = Consistency.Quorum, Timeout = _options.Timeout };
            var wanted = new Cart(seen.Customer, [.. (await LinesAsync(seen.Customer, quorum, cancellationToken)).Intersect(seen.Lines)]);
            order = wanted.Lines.Count <= OrderLinesMax
                ? await Orders.PlaceAsync(wanted, id, details, cancellationToken)
                : throw new ArgumentException($"The order has {wanted.Lines.Count} lines; the limit is {OrderLinesMax}", nameof(seen));
        }

        if (order.Cart.Lines.Count == 0)
        {
            return null;
        }

        try
        {
            await db.ExecuteAsync(CqlStatement.UnloggedBatch([.. DeleteAll(order.Cart)]), _options, cancellationToken);
        }
        catch (CoterieException)
        {
            // The order is stored, and its claims hide the lines. An error would say that it is not.
        }

        return order;
    }

    /// <summary>Reads one order; null if there is none yet. It needs a majority of the replicas.</summary>
    public async Task<CartOrder?> ReadOrderAsync(string customer, Guid id, CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        return await Orders.ReadAsync(customer, id, cancellationToken) is { Cart.Lines.Count: > 0 } order ? order : null;
    }

    /// <summary>Reads a customer's orders by descending id, so the newest comes first if the ids are of version 7.</summary>
    public async IAsyncEnumerable<CartOrder> ReadOrdersAsync(
        string customer, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var row in Orders.ReadAllAsync(customer, cancellationToken).ConfigureAwait(Scheduling.IsOwn))
        {
            if (row.Lines.Count > 0)
            {
                yield return row.ToOrder();
            }
        }
    }

    /// <summary>Derives a unit's id. It keeps the first half of the addition's id, so that lines sort by time if those ids do.</summary>
    private static Guid LineOf(Guid addition, int unit)
    {
        Span<byte> bytes = stackalloc byte[20];
        addition.TryWriteBytes(bytes, bigEndian: true, out _);
        BinaryPrimitives.WriteInt32BigEndian(bytes[16..], unit);
        SHA256.HashData(bytes).AsSpan(0, 7).CopyTo(bytes[9..]);
        return new Guid(bytes[..16], bigEndian: true);
    }

    private async Task RequireAsync(CqlName name, string[] clauses, CancellationToken cancellationToken)
    {
        var found = await db.QueryFirstOrDefaultAsync<Description>($"DESCRIBE TABLE {name}", cancellationToken);
        if (Array.Find(clauses, clause => found?.CreateStatement.Contains(clause, StringComparison.Ordinal) != true) is { } missing)
        {
            throw new InvalidOperationException($"The table {name} exists without {missing}, so it could lose items. Use another name");
        }
    }

    private ValueTask<List<CartLine>> LinesAsync(string customer, RequestOptions level, CancellationToken cancellationToken) => db
        .QueryAsync<CartLine>($"SELECT sku, line FROM {_table} WHERE customer = {customer}", level, cancellationToken)
        .ToListAsync(cancellationToken);

    private IEnumerable<CqlStatement> DeleteAll(Cart cart) =>
        cart.Lines.GroupBy(static line => line.Sku, static line => line.Line, (sku, lines) => Delete(cart, sku, [.. lines]));

    private CqlStatement Delete(Cart seen, string sku, Guid[] lines) =>
        $"DELETE FROM {_table} WHERE customer = {seen.Customer} AND sku = {sku} AND line IN {lines}";

    private sealed record Description(string CreateStatement);
}
