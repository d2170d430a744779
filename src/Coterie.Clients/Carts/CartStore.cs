using System.Buffers.Binary;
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
/// <param name="table">The table's name.</param>
/// <param name="options">The options of all requests, such as a consistency level.</param>
public sealed class CartStore(CoterieClient db, string table = "carts", RequestOptions? options = null)
{
    /// <summary>The most units that one addition may have.</summary>
    public const int QuantityMax = 1_000;

    private readonly CqlName _table = new(table);
    private readonly RequestOptions _options = options ?? RequestOptions.Default;

    /// <summary>Creates the table if it does not exist.</summary>
    /// <exception cref="InvalidOperationException">An ordinary table has this name.</exception>
    public async Task CreateTableAsync(CancellationToken cancellationToken = default)
    {
        await db.ExecuteAsync(
            $"CREATE TABLE IF NOT EXISTS {_table} (customer text, sku text, line uuid, PRIMARY KEY (customer, sku, line)) WITH conflicts = 'add_wins'",
            cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        var found = await db.QueryFirstOrDefaultAsync<Description>($"DESCRIBE TABLE {_table}", cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        if (found?.CreateStatement.Contains("conflicts = 'add_wins'", StringComparison.Ordinal) != true)
        {
            throw new InvalidOperationException($"The table {_table} exists without conflicts = 'add_wins', so it could lose items. Use another name");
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

    /// <summary>Reads a cart. It is empty if the customer has none.</summary>
    public async Task<Cart> ReadAsync(string customer, CancellationToken cancellationToken = default)
    {
        var lines = db.QueryAsync<CartLine>($"SELECT sku, line FROM {_table} WHERE customer = {customer}", _options, cancellationToken);
        return new Cart(customer, await lines.ToListAsync(cancellationToken).ConfigureAwait(Scheduling.IsOwn));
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

    /// <summary>Removes all lines that were read, and writes the order, in one logged batch. Later additions stay in the cart.</summary>
    /// <param name="seen">The cart as it was read. If it is empty, nothing is written.</param>
    /// <param name="order">Writes to leaderless tables, without conditions.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task CheckOutAsync(Cart seen, IEnumerable<CqlStatement> order, CancellationToken cancellationToken = default)
    {
        var deletes = seen.Lines.GroupBy(static line => line.Sku, static line => line.Line, (sku, lines) => Delete(seen, sku, [.. lines]));
        return seen.Lines.Count == 0 ? Task.CompletedTask : db.ExecuteAsync(CqlStatement.Batch([.. order, .. deletes]), _options, cancellationToken);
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

    private CqlStatement Delete(Cart seen, string sku, Guid[] lines) =>
        $"DELETE FROM {_table} WHERE customer = {seen.Customer} AND sku = {sku} AND line IN {lines}";

    private sealed record Description(string CreateStatement);
}
