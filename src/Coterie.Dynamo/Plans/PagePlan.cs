using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Reads;

namespace Coterie.Dynamo.Plans;

/// <summary>One page of a Query or a Scan.</summary>
/// <param name="Index">The index to read, or null to read the table itself.</param>
/// <param name="Read">The command that reads the table's rows or the index's entries.</param>
public sealed record PagePlan(DynamoTable Table, DynamoIndex? Index, ReadCommand Read, bool IsConsistent) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Select, Table.Resource)];

    /// <summary>The maximum number of items to evaluate, whether or not they pass the filter.</summary>
    internal int Limit { get; init; }

    /// <summary>The size of the evaluated items at which the page ends.</summary>
    internal int BytesMax { get; init; } = DynamoLimits.PageBytesMax;

    internal Condition? Filter { get; init; }

    /// <summary>True if the request needs attributes that its local index does not project.</summary>
    internal bool Fetches { get; init; }

    /// <summary>Projects an item to the requested attributes. Null if only the count is requested.</summary>
    internal Func<Item, Item>? Project { get; init; }
}

/// <summary>Accumulates one page of Query or Scan results.</summary>
public sealed class Page(PagePlan plan)
{
    /// <summary>Rows to read first, while item sizes are unknown. This many items of the maximum size would fill only a few pages.</summary>
    private const int FirstRows = 32;
    private const int RowsMax = 1_000;

    private readonly List<Item> _matches = [];
    private Item? _last;

    public bool IsFull => Scanned == plan.Limit || Bytes >= plan.BytesMax;

    /// <summary>The number of rows to read next: enough to fill the page, estimated from the item sizes so far.</summary>
    public int Wanted => (int)Math.Min(
        plan.Limit - Scanned, Scanned == 0 ? FirstRows : Math.Min(Math.Min(RowsMax, (long)FirstRows * Scanned), 1 + ((long)(plan.BytesMax - Bytes) * Scanned / Bytes)));

    internal PagePlan Plan => plan;

    /// <summary>The items to return. They are projected one at a time, because a projection holds decoded values.</summary>
    internal IEnumerable<Item> Items => _matches.Select(item => plan.Project!(VisiblePartOf(item)));

    /// <summary>The unprojected items of an index page, kept only if consumed capacity is to be reported.</summary>
    internal List<Item> Read { get; } = [];

    internal int Count { get; private set; }

    internal int Scanned { get; private set; }

    internal int Bytes { get; private set; }

    /// <summary>The key after which the next page starts; null unless this page is full. As in DynamoDB, it is set even if no items follow.</summary>
    internal Item? LastKey => IsFull ? _last!.Where(plan.Index is { } index ? index.IsKey : plan.Table.Key.Has) : null;

    public void Add(Item item)
    {
        (_last, Scanned, Bytes) = (item, Scanned + 1, Bytes + item.Size);
        if (plan is { Index: not null, Report: not CapacityReport.None })
        {
            Read.Add(item);
        }

        if (plan.Filter?.Holds(VisiblePartOf(item)) != false)
        {
            Count++;
            if (plan.Project is not null)
            {
                _matches.Add(item);
            }
        }
    }

    /// <summary>A local index fetches unprojected attributes from the table; a global index does not.</summary>
    private Item VisiblePartOf(Item item) => plan.Index is { Definition.IsGlobal: true } index ? index.Project(item) : item;
}
