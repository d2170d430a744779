namespace Coterie.Clients.Feeds;

/// <param name="Owner">Null if the shard was released.</param>
/// <param name="Beats">For each instance, how often it has renewed its leases. It is the same in all rows.</param>
internal sealed record Lease(int Shard, Guid? Owner, long Checkpoint, Dictionary<Guid, long> Beats)
{
    /// <summary>The checkpoint of a shard that cannot be followed until the table has been read.</summary>
    public const long NeedsRebuild = -1;
}

/// <summary>One instance's statements on the partition that has a processor's leases. Every write is conditional, so no client's clock matters.</summary>
/// <param name="tableId">The id of the table whose feed is processed.</param>
internal sealed class LeaseTable(CoterieClient db, CqlName table, string processor, Guid tableId, Guid instance)
{
    private static readonly RequestOptions Serial = new() { Consistency = Consistency.Serial };
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };

    private long _beats;

    public Guid Instance => instance;

    public Guid TableId => tableId;

    private CqlStatement Partition { get; } = $"WHERE processor = {processor} AND table_id = {tableId}";

    public static CqlStatement Definition(CqlName table) => $"""
        CREATE TABLE IF NOT EXISTS {table} (processor text, table_id uuid, shard int, owner uuid, checkpoint bigint,
            beats map<uuid, bigint> STATIC, table_name text STATIC, PRIMARY KEY ((processor, table_id), shard))
        """;

    public ValueTask<List<Lease>> ReadAsync(CancellationToken cancellationToken) =>
        db.QueryAsync<Lease>($"SELECT * FROM {table} {Partition} AND shard >= 0", Serial, cancellationToken).ToListAsync(cancellationToken);

    /// <summary>Reads each shard's checkpoint, with the timestamp of its write.</summary>
    public ValueTask<List<(int Shard, long Checkpoint, long Written)>> CheckpointsAsync(CancellationToken cancellationToken)
    {
        CqlStatement select = $"SELECT shard, checkpoint, writetime(checkpoint) FROM {table} {Partition} AND shard >= 0";
        return db.QueryAsync<(int, long, long)>(select, Quorum, cancellationToken).ToListAsync(cancellationToken);
    }

    /// <summary>Finds the id of an earlier table with this name for which the processor has checkpoints; null if there is none.</summary>
    /// <remarks>Checkpoints from version 0.10.0 have no name. They count if their table no longer exists.</remarks>
    /// <param name="hasNames">Whether the lease table has the column for names.</param>
    public async Task<Guid?> FindEarlierAsync(string name, bool hasNames, CancellationToken cancellationToken)
    {
        var column = CqlStatement.FromText(hasNames ? "table_name" : "(text) null");
        CqlStatement select = $"SELECT table_id, {column} FROM {table} WHERE processor = {processor} AND shard = 0 ALLOW FILTERING";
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
    public Task<bool> NameAsync(string name) => WriteAsync($"UPDATE {table} SET table_name = {name} {Partition} IF table_name != {name}");

    public Task<bool> AddAsync(int shard, long checkpoint) => WriteAsync($"""
        INSERT INTO {table} (processor, table_id, shard, checkpoint) VALUES ({processor}, {tableId}, {shard}, {checkpoint}) IF NOT EXISTS
        """);

    /// <summary>Renews all leases of this instance. The condition always holds.</summary>
    public Task<bool> RenewAsync() =>
        WriteAsync($"UPDATE {table} SET beats[{instance}] = {++_beats} {Partition} IF beats[{instance}] != 0");

    /// <summary>Ends all leases of this instance.</summary>
    public Task<bool> LeaveAsync() => WriteAsync($"DELETE beats[{instance}] FROM {table} {Partition} IF beats[{instance}] != 0");

    /// <summary>Ends all leases of another instance, unless it has renewed them since they were read.</summary>
    public Task<bool> ExpireAsync(Guid other, long beats) =>
        WriteAsync($"DELETE beats[{other}] FROM {table} {Partition} IF beats[{other}] = {beats}");

    /// <summary>Takes a shard, unless it has changed since it was read, or its owner has renewed its leases again.</summary>
    public Task<bool> TakeAsync(Lease seen) => WriteAsync($"""
        UPDATE {table} SET owner = {instance} {Partition} AND shard = {seen.Shard}
        IF owner = {seen.Owner} AND checkpoint = {seen.Checkpoint} AND beats[{seen.Owner ?? Guid.Empty}] = null
        """);

    /// <summary>Moves a checkpoint forward, if this instance owns the shard. It never ends the need for a rebuild.</summary>
    public Task<bool> SaveAsync(int shard, long checkpoint, bool releases) => WriteAsync($"""
        UPDATE {table} SET checkpoint = {checkpoint}, owner = {(releases ? null : instance)} {Partition} AND shard = {shard}
        IF owner = {instance} AND checkpoint <= {checkpoint} AND checkpoint >= {Math.Min(checkpoint, 0)}
        """);

    /// <summary>Asks for a rebuild, if this instance owns the shard.</summary>
    public Task<bool> InvalidateAsync(int shard) => WriteAsync(Reset(shard, Lease.NeedsRebuild));

    /// <summary>Marks the first shard as needing a rebuild. The caller need not hold its lease.</summary>
    public Task RequestRebuildAsync(CancellationToken cancellationToken) => db.ExecuteAsync(
        $"UPDATE {table} SET checkpoint = {Lease.NeedsRebuild} {Partition} AND shard = 0 IF EXISTS", cancellationToken);

    /// <summary>Ends a rebuild: sets all checkpoints at once, if this instance still owns all shards.</summary>
    public Task<bool> RestartAsync(IEnumerable<long> cursors, CancellationToken cancellationToken) => db.RetryAsync(
        () => WriteAsync(CqlStatement.UnloggedBatch([.. cursors.Select((cursor, shard) => Reset(shard, cursor))])), cancellationToken);

    private CqlStatement Reset(int shard, long checkpoint) =>
        $"UPDATE {table} SET checkpoint = {checkpoint} {Partition} AND shard = {shard} IF owner = {instance}";

    /// <summary>A write is not cancelled, because it could then take effect after the instance has left.</summary>
    private async Task<bool> WriteAsync(CqlStatement write) => (await db.ExecuteAsync(write)).Applied;
}
