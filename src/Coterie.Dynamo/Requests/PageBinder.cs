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
        _select = request.Choice("Select", "ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES", "SPECIFIC_ATTRIBUTES", "COUNT");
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
        var clauses = new Clauses(request);
        var condition = clauses.KeyCondition();
        var binder = new PageBinder(request, scope, clauses, "QueryFilter");
        var (partition, slice) = KeyConditions.Bind(condition, binder.Key, binder.Rows);
        if (binder._filter?.Paths.FirstOrDefault(path => binder.Key.Has(path.Attribute)) is { } keyed)
        {
            throw DynamoException.Validation($"Filter Expression can only contain non-primary key attributes: Primary key attribute: {Quoted.Of(keyed.Attribute)}");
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
            throw DynamoException.Validation("The provided starting key is outside query boundaries based on provided conditions");
        }

        var plan = binder.Plan(new ReadCommand
        {
            Table = binder.Rows.StorageId,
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
            throw DynamoException.Validation("The provided starting key is invalid: it does not belong to this Segment of TotalSegments");
        }

        return binder.Plan(new ReadCommand
        {
            Table = binder.Rows.StorageId,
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
        if (request.Has("Segment") != request.Has("TotalSegments"))
        {
            throw DynamoException.Validation("Segment and TotalSegments must be given together");
        }

        var total = request["TotalSegments"]?.AsNumber(1, DynamoLimits.SegmentsMax) ?? 1;
        var segment = request["Segment"]?.AsNumber(0, total - 1) ?? 0;
        return (Token.Border(segment, total), Token.Border(segment + 1, total));
    }

    public static DynamoIndex IndexOf(DynamoTable table, string name) => table.Indexes.FirstOrDefault(index => index.Definition.Name == name) switch
    {
        null => throw DynamoException.Validation($"The table does not have the specified index: {name}"),
        { IsFilled: false } => throw DynamoException.Validation($"Cannot read from backfilling secondary index: {name}"),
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
        var row = names.Count == key.Count && names.TrueForAll(key.Attributes.ContainsKey) ? _table.KeyOf(key).Row : null;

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
        if ((select == "SPECIFIC_ATTRIBUTES") != (_projection is not null))
        {
            throw DynamoException.Validation("Select must be SPECIFIC_ATTRIBUTES if ProjectionExpression or AttributesToGet is given, and only then");
        }

        if (_index is { Definition: { IsGlobal: true, Projected: not null } } cut && (select == "ALL_ATTRIBUTES" || _projection?.Children.Keys.Any(step => !cut.Projects(step.Name!)) == true))
        {
            throw ItemParser.Invalid($"Global secondary index {cut.Definition.Name} does not project all the attributes that are asked for");
        }

        return select switch
        {
            "COUNT" => null,
            "ALL_ATTRIBUTES" => static item => item,
            "SPECIFIC_ATTRIBUTES" => _projection!.Project,
            _ => (_index ?? throw DynamoException.Validation("ALL_PROJECTED_ATTRIBUTES can be used only with an IndexName")).Project,
        };
    }
}
