namespace Coterie.Clients.Carts;

/// <summary>
/// The table of orders and claims. A claim is a row that assigns a cart's line to at most one order. See docs/decisions/0040-shop.md.
/// </summary>
/// <remarks>
/// Invariant: a line has a claim exactly if a stored order has that line. Both are written by one conditional batch, and never change. An
/// id that got no lines is stored as an empty order, so that a delayed attempt cannot succeed after a call has returned null.
/// </remarks>
internal sealed class OrderTable(CoterieClient db, CqlName table, RequestOptions options)
{
    private const int KeysOfRead = 1_000;

    private readonly RequestOptions _serial = new() { Consistency = Consistency.Serial, Timeout = options.Timeout };

    /// <summary>
    /// The options for the batch that stores an order. It is safe to repeat, because only one attempt can insert the order.
    /// </summary>
    private readonly RequestOptions _commit = new() { Consistency = Consistency.Quorum, Timeout = options.Timeout, SafeToRepeat = true };

    public CqlName Name => table;

    public CqlStatement Definition => $"""
        CREATE TABLE IF NOT EXISTS {table} (customer text, kind text, id uuid, sku text,
            lines frozen<map<text, frozen<set<uuid>>>>, details text, PRIMARY KEY (customer, kind, id, sku))
        """;

    /// <summary>
    /// Stores an order with the cart's unclaimed lines, unless an order with this id exists. Returns the stored order with that id.
    /// </summary>
    public async Task<CartOrder> PlaceAsync(Cart wanted, Guid id, Func<Cart, string?>? details, CancellationToken cancellationToken)
    {
        // Each refusal means that the id or one more line is taken, so the loop ends.
        while (true)
        {
            var order = new CartOrder(id, wanted, wanted.Lines.Count == 0 ? null : details?.Invoke(wanted));
            if ((await db.ExecuteAsync(Insert(order), _commit, cancellationToken)).Applied)
            {
                return order;
            }

            try
            {
                if (await ReadAsync(wanted.Customer, id, cancellationToken) is { } stored)
                {
                    return stored;
                }
            }
            catch (NotAppliedException e)
            {
                // The outcome is unknown: the batch may have been refused only because an earlier attempt of it was applied.
                throw new UnknownOutcomeException($"The order may be stored; repeat the call with the same id. {e.Message}", e);
            }

            wanted = await UnclaimedAsync(wanted, _serial, cancellationToken);
        }
    }

    public async Task<CartOrder?> ReadAsync(string customer, Guid id, CancellationToken cancellationToken) =>
        (await db.QueryFirstOrDefaultAsync<Row>($"{Select(customer)} AND id = {id} AND sku = ''", _serial, cancellationToken))?.ToOrder();

    public IAsyncEnumerable<Row> ReadAllAsync(string customer, CancellationToken cancellationToken) =>
        db.QueryAsync<Row>($"{Select(customer)} ORDER BY kind DESC, id DESC", options, cancellationToken);

    /// <summary>Returns the cart without its claimed lines. The cost does not depend on the customer's earlier orders.</summary>
    public async Task<Cart> UnclaimedAsync(Cart cart, RequestOptions level, CancellationToken cancellationToken)
    {
        var claimed = new HashSet<CartLine>();
        foreach (var ids in cart.Lines.Select(static line => line.Line).Chunk(KeysOfRead))
        {
            CqlStatement claims =
                $"SELECT sku, id AS line FROM {table} WHERE customer = {cart.Customer} AND kind = 'claim' AND id IN {ids}";
            await foreach (var line in db.QueryAsync<CartLine>(claims, level, cancellationToken))
            {
                claimed.Add(line);
            }
        }

        return claimed.Count == 0 ? cart : new Cart(cart.Customer, [.. cart.Lines.Except(claimed)]);
    }

    private CqlStatement Select(string customer) =>
        $"SELECT customer, id, lines, details FROM {table} WHERE customer = {customer} AND kind = 'order'";

    private CqlStatement Insert(CartOrder order)
    {
        var (customer, lines) = (order.Cart.Customer, order.Cart.Lines);
        var bySku = lines.GroupBy(static line => line.Sku, static line => line.Line).ToDictionary(static same => same.Key);
        return CqlStatement.UnloggedBatch(
        [
            $"""
            INSERT INTO {table} (customer, kind, id, sku, lines, details)
            VALUES ({customer}, 'order', {order.Id}, '', {bySku}, {order.Details ?? CqlStatement.Unset}) IF NOT EXISTS
            """,
            .. lines.Select(CqlStatement (line) =>
                $"INSERT INTO {table} (customer, kind, id, sku) VALUES ({customer}, 'claim', {line.Line}, {line.Sku}) IF NOT EXISTS"),
        ]);
    }

    internal sealed record Row(string Customer, Guid Id, Dictionary<string, Guid[]> Lines, string? Details)
    {
        public CartOrder ToOrder() => new(
            Id, new Cart(Customer, [.. Lines.SelectMany(static sku => sku.Value.Select(line => new CartLine(sku.Key, line)))]), Details);
    }
}
