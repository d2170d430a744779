namespace Coterie.Clients.Feeds;

/// <param name="Owner">Null if the shard was released.</param>
/// <param name="Beats">For each instance, how often it has renewed its leases. It is the same in all rows.</param>
internal sealed record Lease(int Shard, Guid? Owner, long Checkpoint, Dictionary<Guid, long> Beats);

/// <summary>One instance's statements on the partition that has a processor's leases. Every write is conditional, so no client's clock matters.</summary>
/// <param name="table">The lease table's quoted name, with its keyspace.</param>
/// <param name="tableId">The id of the table whose feed is processed.</param>
internal sealed class LeaseTable(CoterieClient db, string table, string processor, Guid tableId, Guid instance)
{
    private const string Partition = "WHERE processor = ? AND table_id = ?";

    private static readonly RequestOptions Serial = new() { Consistency = Consistency.Serial };
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };

    private long _beats;

    public Guid Instance => instance;

    public Guid TableId => tableId;

    public static CqlStatement Definition(string table) => CqlStatement.FromText(
        $"CREATE TABLE IF NOT EXISTS {table} (processor text, table_id uuid, shard int, owner uuid, checkpoint bigint, beats map<uuid, bigint> STATIC, "
        + "table_name text STATIC, PRIMARY KEY ((processor, table_id), shard))");

    public ValueTask<List<Lease>> ReadAsync(CancellationToken cancellationToken) => db
        .QueryAsync<Lease>(CqlStatement.FromText($"SELECT * FROM {table} {Partition} AND shard >= 0", processor, tableId), Serial, cancellationToken)
        .ToListAsync(cancellationToken);

    /// <summary>Finds the id of an earlier table with this name for which the processor has checkpoints; null if there is none.</summary>
    /// <remarks>Checkpoints from version 0.10.0 have no name. They count if their table no longer exists.</remarks>
    /// <param name="hasNames">Whether the lease table has the column for names.</param>
    public async Task<Guid?> FindEarlierAsync(string name, bool hasNames, CancellationToken cancellationToken)
    {
        var select = CqlStatement.FromText(
            $"SELECT table_id, {(hasNames ? "table_name" : "(text) null")} FROM {table} WHERE processor = ? AND shard = 0 ALLOW FILTERING",
            processor);
        var others = await db.QueryAsync<(Guid Id, string? Name)>(select, Quorum, cancellationToken).ToListAsync(cancellationToken);
        others.RemoveAll(other => other.Id == tableId || (other.Name ?? name) != name);
        if (others.Exists(static other => other.Name is null))
        {
            var live = await db.QueryAsync<Guid>($"SELECT id FROM system_schema.tables", cancellationToken).ToListAsync(cancellationToken);
            others.RemoveAll(other => other.Name is null && live.Contains(other.Id));
        }

        return others is [var earlier, ..] ? earlier.Id : null;
    }

    /// <summary>Records the name of the table whose feed is processed.</summary>
    public Task<bool> NameAsync(string name) =>
        WriteAsync($"UPDATE {table} SET table_name = ? {Partition} IF table_name != ?", name, processor, tableId, name);

    public Task<bool> AddAsync(int shard, long checkpoint) =>
        WriteAsync($"INSERT INTO {table} (processor, table_id, shard, checkpoint) VALUES (?, ?, ?, ?) IF NOT EXISTS", processor, tableId, shard, checkpoint);

    /// <summary>Renews all leases of this instance. The condition always holds.</summary>
    public Task<bool> RenewAsync() =>
        WriteAsync($"UPDATE {table} SET beats[?] = ? {Partition} IF beats[?] != 0", instance, ++_beats, processor, tableId, instance);

    /// <summary>Ends all leases of this instance.</summary>
    public Task<bool> LeaveAsync() => WriteAsync($"DELETE beats[?] FROM {table} {Partition} IF beats[?] != 0", instance, processor, tableId, instance);

    /// <summary>Ends all leases of another instance, unless it has renewed them since they were read.</summary>
    public Task<bool> ExpireAsync(Guid other, long beats) =>
        WriteAsync($"DELETE beats[?] FROM {table} {Partition} IF beats[?] = ?", other, processor, tableId, other, beats);

    /// <summary>Takes a shard, unless it has changed since it was read, or its owner has renewed its leases again.</summary>
    public Task<bool> TakeAsync(Lease seen) => WriteAsync(
        $"UPDATE {table} SET owner = ? {Partition} AND shard = ? IF owner = ? AND checkpoint = ? AND beats[?] = null",
        instance, processor, tableId, seen.Shard, seen.Owner, seen.Checkpoint, seen.Owner ?? Guid.Empty);

    /// <summary>Moves a checkpoint forward, if this instance owns the shard.</summary>
    public Task<bool> SaveAsync(int shard, long checkpoint, bool releases) => WriteAsync(
        $"UPDATE {table} SET checkpoint = ?, owner = ? {Partition} AND shard = ? IF owner = ? AND checkpoint <= ?",
        checkpoint, releases ? null : instance, processor, tableId, shard, instance, checkpoint);

    /// <summary>A write is not cancelled, because it could then take effect after the instance has left.</summary>
    private async Task<bool> WriteAsync(string text, params object?[] values) => (await db.ExecuteAsync(CqlStatement.FromText(text, values))).Applied;
}
