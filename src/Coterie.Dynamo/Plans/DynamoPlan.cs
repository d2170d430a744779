using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Plans;

/// <summary>A request that has been validated against its tables and is ready to execute.</summary>
public abstract record DynamoPlan
{
    /// <summary>The permissions that the requesting role needs.</summary>
    public virtual IEnumerable<(Permissions Permission, Resource Resource)> Needs => [];

    internal CapacityReport Report { get; init; }
}

/// <summary>How much detail the response gives about the capacity that DynamoDB would have charged.</summary>
internal enum CapacityReport : byte
{
    None,
    Total,
    Indexes,
}

/// <summary>A request that was answered from metadata alone.</summary>
public sealed record AnsweredPlan(JsonObject Answer) : DynamoPlan;

/// <param name="Keyspace">The table's keyspace, created first if it does not exist.</param>
public sealed record CreateTablePlan(KeyspaceSchema Keyspace, TableSchema Table) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Create, Resource.AllTablesOf(Keyspace.Name))];
}

/// <param name="Answer">The response, or null to respond with the table's description.</param>
public sealed record AlterTablePlan(DynamoTable Table, ItemTable Next, JsonObject? Answer = null) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Alter, Table.Resource)];
}

public sealed record DeleteTablePlan(DynamoTable Table) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Drop, Table.Resource)];
}

/// <summary>Reads of single items.</summary>
public abstract record ReadsPlan(ImmutableArray<ItemRead> Reads) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => Reads.Select(static read => (Permissions.Select, read.Table.Resource));
}

public sealed record GetPlan(ItemRead Read) : ReadsPlan([Read]);

public sealed record BatchGetPlan(ImmutableArray<ItemRead> Reads) : ReadsPlan(Reads)
{
    /// <summary>Each table's request parameters other than its keys, to be echoed with unprocessed keys.</summary>
    internal IReadOnlyDictionary<string, JsonObject> TableParameters { get; init; } = ImmutableDictionary<string, JsonObject>.Empty;
}

public sealed record TransactGetPlan(ImmutableArray<ItemRead> Reads) : ReadsPlan(Reads);

/// <summary>Writes of single items. A condition reveals stored data, so it also requires read permission.</summary>
public abstract record WritesPlan(ImmutableArray<ItemAction> Actions) : DynamoPlan
{
    /// <summary>Estimates table sizes for item collection metrics. Null if the request does not ask for them.</summary>
    internal Func<TableSchema, (long Rows, long Bytes)>? SizeOf { get; init; }

    /// <summary>True if the writes are PartiQL statements, whose responses have another form.</summary>
    internal bool IsOfStatements { get; init; }

    public override IEnumerable<(Permissions, Resource)> Needs =>
        Actions.Where(static action => action.Kind != ActionKind.Check).Select(static action => (Permissions.Modify, action.Table.Resource))
            .Concat(Actions.Where(static action => action.Reveals).Select(static action => (Permissions.Select, action.Table.Resource)));
}

public sealed record WritePlan(ItemAction Action) : WritesPlan([Action]);

public sealed record BatchWritePlan(ImmutableArray<ItemAction> Actions) : WritesPlan(Actions);

/// <param name="Token">The client's idempotency token, or null if it gave none.</param>
/// <param name="Request">A hash of the actions, used to detect a token that is reused for different actions.</param>
public sealed record TransactWritePlan(ImmutableArray<ItemAction> Actions, string? Token, ReadOnlyMemory<byte> Request) : WritesPlan(Actions);

public sealed record ItemRead(DynamoTable Table, ItemKey Key, bool IsConsistent)
{
    /// <summary>The table as the request named it: by its name or by its ARN.</summary>
    internal string Named { get; init; } = Table.Name;

    /// <summary>Projects the item to the requested attributes.</summary>
    internal Func<Item, Item> Project { get; init; } = static item => item;
}
