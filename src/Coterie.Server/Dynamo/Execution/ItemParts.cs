using Coterie.Server.Dynamo.Items;
using Coterie.Server.Dynamo.Streams;
using Coterie.Server.Dynamo.Transactions;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Execution;

/// <summary>The components that execute DynamoDB plans, in dependency order: each uses only those before it.</summary>
internal sealed class ItemParts
{
    public ItemParts(ExecutionServices services)
    {
        Tables = new ItemTables(services);
        Rows = new ItemRows(services);
        Writer = new ItemWriter(services, Tables, Rows);
        Partitions = new PartitionIntents(services);
        Intents = new ItemIntents(services, Tables, Rows, Writer, Partitions);
        Sweeper = new EntrySweeper(Rows, Writer, services.Time);
        Reads = new ItemReader(Rows, Intents, Sweeper);
        Actions = new ItemActions(Tables, Writer, Intents);
        Transactions = new ItemTransactions(services, Tables, Rows, Writer, Intents);
        Streams = new StreamReads(services);
    }

    public ItemTables Tables { get; }

    public ItemRows Rows { get; }

    public ItemWriter Writer { get; }

    public PartitionIntents Partitions { get; }

    public ItemIntents Intents { get; }

    public EntrySweeper Sweeper { get; }

    public ItemReader Reads { get; }

    public ItemActions Actions { get; }

    public ItemTransactions Transactions { get; }

    public StreamReads Streams { get; }
}
