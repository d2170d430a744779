using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Reads;

namespace Coterie.Dynamo.Plans;

/// <summary>One page of a Query or a Scan.</summary>
/// <param name="Index">Null: the table itself is read.</param>
/// <param name="Read">Of the table's rows, or of the index's entries.</param>
public sealed record PagePlan(DynamoTable Table, DynamoIndex? Index, ReadCommand Read, bool IsConsistent) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => [(Permissions.Select, Table.Resource)];

    /// <summary>Of the items that are looked at, whether they pass the filter or not.</summary>
    internal int Limit { get; init; }

    internal Condition? Filter { get; init; }

    /// <summary>It needs more of the items than its local index projects.</summary>
    internal bool Fetches { get; init; }

    /// <summary>Cuts an item to what is wanted of it; null: only the count is.</summary>
    internal Func<Item, Item>? Show { get; init; }
}

/// <summary>A page while it is filled.</summary>
public sealed class Page(PagePlan plan)
{
    /// <summary>Before anything is known of the items: even the largest make no more than a few pages.</summary>
    private const int FirstRows = 32;
    private const int RowsMax = 1_000;

    private Item? _last;

    public bool IsFull => Scanned == plan.Limit || Bytes >= DynamoLimits.PageBytesMax;

    /// <summary>How many rows to read next: as many as should fill it, by the size of those so far.</summary>
    public int Wanted => (int)Math.Min(
        plan.Limit - Scanned, Scanned == 0 ? FirstRows : Math.Min(Math.Min(RowsMax, (long)FirstRows * Scanned), 1 + ((long)(DynamoLimits.PageBytesMax - Bytes) * Scanned / Bytes)));

    internal PagePlan Plan => plan;

    internal List<Item> Items { get; } = [];

    /// <summary>The whole items behind a page of an index, if its capacity is to be reported.</summary>
    internal List<Item> Read { get; } = [];

    internal int Count { get; private set; }

    internal int Scanned { get; private set; }

    internal int Bytes { get; private set; }

    /// <summary>Where the next page begins; null: there is none. As in DynamoDB, a full page does not know whether anything follows.</summary>
    internal Item? LastKey => IsFull ? _last!.Where(plan.Index is { } index ? index.IsKey : plan.Table.Key.Has) : null;

    public void Add(Item item)
    {
        // A local index fetches from the table what it does not project, and a global one does not.
        var seen = plan.Index is { Definition.IsGlobal: true } index ? index.Project(item) : item;
        (_last, Scanned, Bytes) = (item, Scanned + 1, Bytes + item.Size);
        if (plan is { Index: not null, Report: not CapacityReport.None })
        {
            Read.Add(item);
        }

        if (plan.Filter?.Holds(seen) != false)
        {
            Count++;
            if (plan.Show is { } show)
            {
                Items.Add(show(seen));
            }
        }
    }
}
