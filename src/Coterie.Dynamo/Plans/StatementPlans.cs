using System.Collections.Immutable;
using Coterie.Dynamo.PartiQL;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;

namespace Coterie.Dynamo.Plans;

/// <summary>One page of a PartiQL SELECT: a Scan, or Queries that run one after another and share the page's limits.</summary>
/// <param name="Parts">The Scan, or the Queries that earlier pages have not finished. Never empty.</param>
public sealed record SelectPlan(ImmutableArray<PagePlan> Parts) : DynamoPlan
{
    public override IEnumerable<(Permissions, Resource)> Needs => Parts[0].Needs;

    /// <summary>The maximum number of items to evaluate in all parts together.</summary>
    internal int Limit { get; init; }

    /// <summary>The position at which this page starts.</summary>
    internal NextToken Start { get; init; }

    /// <summary>Returns the part to read next, or null if the page is complete.</summary>
    /// <param name="pages">The results of the parts that have been read.</param>
    public PagePlan? Next(IReadOnlyList<Page> pages) => pages.Count == Parts.Length || pages is [.., { IsFull: true }] ? null : Parts[pages.Count] with
    {
        Limit = Limit - pages.Sum(static page => page.Scanned),
        BytesMax = DynamoLimits.PageBytesMax - pages.Sum(static page => page.Bytes),
        Report = Report,
    };

    /// <summary>Returns the position at which the next page starts, or null if this page is the last.</summary>
    internal NextToken? End(IReadOnlyList<Page> pages) =>
        pages[^1].LastKey is { } key && !EndsAt(pages[^1].Plan, key) ? Start with { Part = Start.Part + pages.Count - 1, After = key }
        : pages.Count < Parts.Length ? Start with { Part = Start.Part + pages.Count, After = null }
        : null;

    /// <summary>True if the key is the last one that a Query of a table can find, so that no empty page needs to follow it.</summary>
    private static bool EndsAt(PagePlan part, Item key) => part is { Index: null, Read: { PartitionKey: not null, Slices: [var slice] } }
        && (key.Count == 1 || (part.Read.Reversed ? slice.Start : slice.End).Span.StartsWith(part.Table.KeyOf(key).Row.Entry.Span));
}

/// <summary>One statement of a batch: a read, a write, or the reason why it cannot run.</summary>
public readonly record struct BatchStatement(ItemRead? Read = null, ItemAction? Action = null, DynamoException? Refusal = null)
{
    internal DynamoTable? Table => Read?.Table ?? Action?.Table;
}

/// <summary>A batch of PartiQL statements, either all reads or all writes. It needs the permissions of all statements that can run.</summary>
public sealed record StatementBatchPlan(ImmutableArray<BatchStatement> Statements) : DynamoPlan
{
    public bool Writes => Statements.Any(static statement => statement.Action is not null);

    public bool NamesMissingTable => Statements.Any(static statement => statement.Refusal?.Type == DynamoException.NotFoundType);

    public override IEnumerable<(Permissions, Resource)> Needs => Statements.SelectMany(static statement =>
        statement.Read is { } read ? new GetPlan(read).Needs : statement.Action is { } action ? new WritePlan(action).Needs : []);
}
