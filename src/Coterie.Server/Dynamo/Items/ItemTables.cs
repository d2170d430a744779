using Coterie.Cluster.Metadata.View;
using Coterie.Dynamo;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Items;

/// <summary>Looks up DynamoDB tables in this node's metadata, and creates, alters and drops them.</summary>
internal sealed class ItemTables(ExecutionServices services)
{
    private volatile DynamoCatalog? _catalog;

    public DynamoCatalog Catalog => _catalog is { } known && ReferenceEquals(known.Metadata, services.Metadata.Current) ? known : _catalog = new DynamoCatalog(services.Metadata.Current);

    /// <summary>The table's current definition, which may have gained an index since the request was compiled.</summary>
    public DynamoTable Current(DynamoTable table)
    {
        var current = Catalog.Find(table.Schema.StorageId) ?? throw DynamoException.NotFound(table.Name);
        return current.Mode == table.Mode ? current : current.AsRegional();
    }

    /// <summary>Finds a DynamoDB table. Null if the table was dropped or is a CQL table. Throws if this node does not know of the table yet.</summary>
    public async ValueTask<DynamoTable?> FindAsync(StorageId table)
    {
        if (services.Metadata.Current.NextStorageId <= table.Value)
        {
            try
            {
                await services.Metadata.ConfirmAsync();
            }
            catch (MetadataUnavailableException e)
            {
                throw DynamoException.Unavailable(e.Message);
            }
        }

        var catalog = Catalog;
        return catalog.Metadata.NextStorageId > table.Value ? catalog.Find(table) : throw DynamoException.Unavailable("This node has not heard of a table of the transaction yet");
    }

    /// <summary>The table that holds a keyspace's transaction records. The first transaction creates it.</summary>
    public async ValueTask<DynamoTable> RecordsOfAsync(string keyspace)
    {
        if (Catalog.TransactionsOf(keyspace) is { } records)
        {
            return records;
        }

        var created = await ChangeAsync(new CreateTable(TransactionRecord.TableOf(keyspace, services.Cluster.Ids.NextGuid(), services.Time.GetUtcNow()), IfNotExists: true), keyspace);
        return new DynamoCatalog(created.Metadata).TransactionsOf(keyspace) ?? throw (created.Metadata.Table(keyspace, TransactionRecord.TableName) is null
            ? DynamoException.NotFound(keyspace)
            : DynamoException.Validation($"Transactions need the table {keyspace}.{TransactionRecord.TableName}, and a user has one of that name"));
    }

    public async Task<DynamoTable> CreateAsync(CreateTablePlan plan, Login? login)
    {
        var name = ItemSchema.NameOf(plan.Table);
        MetadataChange create = new CreateTable(plan.Table, IfNotExists: false);
        if (!services.Metadata.Current.Keyspaces.ContainsKey(plan.Keyspace.Name))
        {
            await ChangeAsync(new CreateKeyspace(plan.Keyspace, IfNotExists: true), name);
        }

        var outcome = await ChangeAsync(login is null ? create : new MadeBy(create, login.Role), name);
        var table = new DynamoCatalog(outcome.Metadata).Find(name)!;
        if (table.Mode == TableMode.Regional)
        {
            // The first transaction could not create that table while the data centres are cut apart.
            await RecordsOfAsync(table.Keyspace.Name);
        }

        return table;
    }

    /// <summary>Changes a table's definition. Returns null, changing nothing, if the table has changed since it was read.</summary>
    public async Task<DynamoTable?> TryChangeAsync(DynamoTable table, ItemTable next)
    {
        var outcome = await ChangeAsync(new ChangeItemTable(table.Schema.Keyspace, table.Schema.Name, table.Schema.Id, next), table.Name);
        return outcome.Changed ? new DynamoCatalog(outcome.Metadata).Find(table.Schema.StorageId) : null;
    }

    /// <summary>Changes a table's current definition, however often that takes.</summary>
    public async Task ChangeAsync(DynamoTable table, Func<ItemTable, ItemTable> change)
    {
        do
        {
            table = Current(table);
        }
        while (await TryChangeAsync(table, change(table.Definition)) is null);
    }

    public async Task<DynamoTable> DeleteAsync(DynamoTable table)
    {
        await ChangeAsync(new DropTable(table.Schema.Keyspace, table.Schema.Name, IfExists: false), table.Name);
        return table;
    }

    private async Task<ChangeOutcome> ChangeAsync(MetadataChange change, string table)
    {
        var outcome = (await services.Metadata.ChangeSchemaAsync(change, services.Stopping)).Outcome;
        return outcome.Refusal switch
        {
            ChangeRefusal.None => outcome,
            ChangeRefusal.TableExists => throw DynamoException.InUse($"Table already exists: {table}"),
            ChangeRefusal.TableUnknown or ChangeRefusal.KeyspaceUnknown => throw DynamoException.NotFound(table),
            ChangeRefusal.LimitReached => throw DynamoException.LimitExceeded(outcome.Message),
            _ => throw DynamoException.Validation(outcome.Message),
        };
    }
}
