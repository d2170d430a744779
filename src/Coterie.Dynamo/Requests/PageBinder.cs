using Coterie.Dynamo.Expressions;
using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Tables;
using Coterie.Model.Items;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Requests;

/// <summary>Binds Query and Scan.</summary>
internal sealed class PageBinder
{
    private readonly Condition? _filter;
    private readonly PathTree? _projection;
    private readonly string? _select;
    private readonly int _limit;
    private readonly bool _isConsistent;
    private readonly Item? _start;
    private readonly DynamoTable _table;
    private readonly DynamoIndex? _index;

    private PageBinder(Fields request, DynamoScope scope, Clauses clauses, string legacyFilter)
    {
        (_filter, _projection, _isConsistent) = (clauses.Filter(legacyFilter), clauses.Projection(), ItemBinder.IsConsistent(request));
        clauses.Finish();
        _select = request.Choice("Select", "SPECIFIC_ATTRIBUTES", "COUNT", "ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES");
        CheckSelect(_select, request.Has("AttributesToGet") ? "AttributesToGet" : _projection is null ? null : "ProjectionExpression");
        _limit = int.CreateSaturating(request["Limit"]?.AsNumber(1, long.MaxValue) ?? int.MaxValue);
        _start = request["ExclusiveStartKey"] is { } start ? ItemParser.Item(start) : null;
        var indexName = request.Has("IndexName") ? TableParts.IndexNameIn(request) : null;
        _table = scope.Table(request);
        _index = indexName is null ? null : IndexOf(_table, indexName);
        _table.CheckPaths(Paths);
    }

    /// <summary>Creates a binder from the clauses of a PartiQL statement.</summary>
    public PageBinder(DynamoTable table, DynamoIndex? index, Condition? filter, PathTree? projection, bool isConsistent, Item? start)
    {
        (_table, _index, _filter, _projection, _isConsistent, _start, _limit) = (table, index, filter, projection, isConsistent, start, int.MaxValue);
        _table.CheckPaths(Paths);
    }

    /// <summary>All attribute paths that the filter and the projection read.</summary>
    private IEnumerable<AttributePath> Paths => (_filter?.Paths ?? []).Concat(_projection?.All ?? []);

    private ItemKeySchema Key => _index?.Definition.Key ?? _table.Key;

    private TableSchema Rows => _index?.Entries ?? _table.Schema;

    public static PagePlan Query(Fields request, DynamoScope scope)
    {
        // Unlike Scan, Query reports this member with its capital and without its value.
        if (request["Limit"]?.AsNumber(long.MinValue, long.MaxValue) < 1)
        {
            throw Violations.Of(null, "Limit", Violations.AtLeast("value", 1));
        }

        var clauses = new Clauses(request);
        var condition = clauses.KeyCondition();
        var binder = new PageBinder(request, scope, clauses, "QueryFilter");
        var (partition, slice) = KeyConditions.Bind(condition, binder.Key, binder.Rows);
        if (binder._filter?.Paths.FirstOrDefault(path => binder.Key.Has(path.Attribute)) is { } keyed)
        {
            throw DynamoException.Validation(
                $"{(request.Has("QueryFilter") ? "QueryFilter" : "Filter Expression")} can only contain non-primary key attributes: Primary key attribute: {Quoted.Of(keyed.Attribute)}");
        }

        return Query(binder, partition, slice, isReversed: request["ScanIndexForward"]?.AsBoolean() == false, scope);
    }

    public static PagePlan Query(PageBinder binder, ReadOnlyMemory<byte> partition, RowSlice slice, bool isReversed, DynamoScope scope)
    {
        if (binder._index is { Definition.IsGlobal: true } index && binder._filter?.Paths.FirstOrDefault(path => !index.Projects(path.Attribute)) is { } unseen)
        {
            throw ItemParser.Invalid($"Secondary index {index.Definition.Name} does not project one or more filter attributes: [{Quoted.Of(unseen.Attribute)}]");
        }

        var start = binder.Start(isReversed);
        var isOneItem = binder._index is null && binder.Key.Range is null;
        if (start is not null && isOneItem)
        {
            throw DynamoException.Validation("The provided ExclusiveStartKey is invalid: a Query of a table without a range key has one page");
        }

        if (start is not null && !(start.Partition.Span.SequenceEqual(partition.Span) && Contains(slice, start.Entry.Span)))
        {
            throw DynamoException.Validation(start.Partition.Span.SequenceEqual(partition.Span)
                ? "The provided starting key does not match the range key predicate"
                : "The provided starting key is outside query boundaries based on provided conditions");
        }

        var plan = binder.Plan(new ReadCommand
        {
            Table = binder.Rows.StorageId,
            EndsAfterOnePage = binder._index is null,
            NowSeconds = scope.Now.ToUnixTimeSeconds(),
            PartitionKey = partition,
            Token = Model.Keys.Partitioner.TokenOf(partition.Span),
            Slices = [slice],
            Reversed = isReversed,
            ResumeAfter = start?.After,
            Limit = int.MaxValue,
        });

        // At most one item can match. Remove the limit, or a limit of 1 would fill the page and return a needless LastEvaluatedKey.
        return isOneItem ? plan with { Limit = int.MaxValue } : plan;
    }

    public static PagePlan Scan(Fields request, DynamoScope scope)
    {
        var (after, last) = Segment(request);
        return Scan(new PageBinder(request, scope, new Clauses(request), "ScanFilter"), after, last, scope);
    }

    public static PagePlan Scan(PageBinder binder, Token after, Token last, DynamoScope scope)
    {
        var start = binder.Start(isReversed: false);
        if (start is not null && (start.Token.Value <= after.Value || start.Token.Value > last.Value))
        {
            throw DynamoException.Validation("The provided starting key is invalid: Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment.");
        }

        return binder.Plan(new ReadCommand
        {
            Table = binder.Rows.StorageId,
            EndsAfterOnePage = binder._index is null,
            NowSeconds = scope.Now.ToUnixTimeSeconds(),
            Token = after,
            EndToken = last,
            Slices = [RowSlice.All],
            ResumeAfter = start?.After,
            Limit = int.MaxValue,
        });
    }

    /// <summary>Returns the token range of a Scan segment. Segments are equal parts of the ring.</summary>
    private static (Token After, Token Last) Segment(Fields request)
    {
        var (segment, total) = (request["Segment"]?.AsNumber(0, DynamoLimits.SegmentsMax - 1), request["TotalSegments"]?.AsNumber(1, DynamoLimits.SegmentsMax));
        var problem = (segment, total) switch
        {
            (not null, null) => "The TotalSegments parameter is required but was not present in the request when Segment parameter is present",
            (null, not null) => "The Segment parameter is required but was not present in the request when parameter TotalSegments is present",
            _ when segment >= total =>
                $"The Segment parameter is zero-based and must be less than parameter TotalSegments: Segment: {segment} is not less than TotalSegments: {total}",
            _ => null,
        };
        return problem is null ? (Token.Border(segment ?? 0, total ?? 1), Token.Border(segment + 1 ?? 1, total ?? 1)) : throw DynamoException.Validation(problem);
    }

    /// <param name="projection">The parameter that lists the attributes to return, or null if the request has none.</param>
    private static void CheckSelect(string? select, string? projection)
    {
        if (select is not null && (select == "SPECIFIC_ATTRIBUTES") == projection is null)
        {
            throw DynamoException.Validation(projection is null
                ? "Must specify the AttributesToGet or ProjectionExpression when choosing to get SPECIFIC_ATTRIBUTES"
                : $"Cannot specify the {projection} when choosing to get {(select == "COUNT" ? "only the Count" : select)}");
        }
    }

    public static DynamoIndex IndexOf(DynamoTable table, string name) => table.Indexes.FirstOrDefault(index => index.Definition.Name == name) switch
    {
        null => throw DynamoException.NoIndex($"The table does not have the specified index: {name}"),
        { IsFilled: false } index => throw DynamoException.NoIndex(
            $"Cannot read from backfilling {(index.Definition.IsGlobal ? "global" : "local")} secondary index: {name}"),
        var index => index,
    };

    private static bool Contains(RowSlice slice, ReadOnlySpan<byte> entry) => slice.Start.Span.SequenceCompareTo(entry) <= 0 && entry.SequenceCompareTo(slice.End.Span) < 0;

    /// <summary>Returns the row after which the page starts, or null for the first page.</summary>
    private RowKey? Start(bool isReversed)
    {
        if (_start is not { } key)
        {
            return null;
        }

        var names = Key.All.Concat(_table.Key.All).Select(static part => part.Name).Distinct().ToList();
        var row = names.Count == key.Count && names.TrueForAll(key.Attributes.ContainsKey) && _table.HasKeyTypes(key) ? _table.KeyOf(key).Row : null;

        // An index may hold several entries for this item and index key, which differ only in EntryMark.Basis. Resume after all of them.
        return (row is null || _index is null ? row : _index.EntryOf(key, isReversed ? long.MinValue : long.MaxValue))
            ?? throw DynamoException.Validation("The provided starting key is invalid: The provided key element does not match the schema");
    }

    private PagePlan Plan(ReadCommand read) => _isConsistent && _index is { Definition.IsGlobal: true }
        ? throw DynamoException.Validation("Consistent reads are not supported on global secondary indexes")
        : new PagePlan(_table, _index, read, _isConsistent)
        {
            Limit = _limit,
            Filter = _filter,
            Project = Selection(),
            Fetches = _index is { Definition: { IsGlobal: false, Projected: not null } } index && (_select == "ALL_ATTRIBUTES" || Paths.Any(path => !index.Projects(path.Attribute))),
        };

    private Func<Item, Item>? Selection()
    {
        var select = _select ?? (_projection is not null ? "SPECIFIC_ATTRIBUTES" : _index is null ? "ALL_ATTRIBUTES" : "ALL_PROJECTED_ATTRIBUTES");
        if (_index is { Definition: { IsGlobal: true, Projected: not null, Name: var name } } cut)
        {
            var missing = _projection?.Children.Keys.Select(static step => step.Name!).Where(attribute => !cut.Projects(attribute)).ToList();
            if (select == "ALL_ATTRIBUTES" || missing is [_, ..])
            {
                throw ItemParser.Invalid(missing is null
                    ? $"Select type ALL_ATTRIBUTES is not supported for global secondary index {name} because its projection type is not ALL"
                    : $"Global secondary index {name} does not project [{Violations.Bounded(string.Join(", ", missing))}]");
            }
        }

        return select switch
        {
            "COUNT" => null,
            "ALL_ATTRIBUTES" => static item => item,
            "SPECIFIC_ATTRIBUTES" => _projection!.Project,
            _ => (_index ?? throw DynamoException.Validation("ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an IndexName")).Project,
        };
    }
}
