using System.Collections.Immutable;
using Coterie.Cql.Json;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Binds INSERT, UPDATE and DELETE.</summary>
internal sealed class ModificationBinder
{
    private readonly TableSchema _table;
    private readonly MarkerList _markers;
    private readonly TermBinder _terms;
    private readonly Condition? _condition;
    private readonly IdSource _ids;

    private ModificationBinder(TableSchema table, ModificationStatement statement, Scope scope)
    {
        _table = table;
        _markers = new MarkerList(table.Keyspace, table.Name, statement.FirstMarker, statement.MarkerCount);
        _terms = new TermBinder(_markers, scope.Ids, scope.TypesOf(table.Keyspace), table);
        _condition = statement.Condition;
        _ids = scope.Ids;
    }

    public static ModificationPlan Bind(ModificationStatement statement, Scope scope)
    {
        var table = scope.WritableTable(statement.Table);
        CounterRules.Check(table, statement);
        AddWinsRules.Check(table, statement);
        var binder = new ModificationBinder(table, statement, scope);
        KeyedPlan plan = statement switch
        {
            InsertStatement insert => binder.BindInsert(insert.Values, binder.Bind, insert.Using),
            InsertJsonStatement insert => binder.BindInsertJson(insert),
            UpdateStatement update => binder.BindUpdate(update),
            DeleteStatement { Selections.IsEmpty: true } delete => binder.BindRowDeletion(delete),
            DeleteStatement delete => binder.BindColumnDeletion(delete),
            _ => throw new CqlInvalidException("Not a statement that modifies data"),
        };
        return plan.IsConditional ? ConditionBinder.Checked(plan) : plan;
    }

    private BoundTerm Bind(ColumnSchema column, Term value) => _terms.Bind(value, column.Type, column.Name);

    /// <summary>Binds INSERT JSON. Each column extracts its value from the JSON object at execution time.</summary>
    private RowWritePlan BindInsertJson(InsertJsonStatement insert)
    {
        var json = _terms.Bind(insert.Json, NativeType.Text, "[json]");
        if (json is ConstantTerm { Value: { } text })
        {
            _ = JsonObject.Parse(_table, text);
        }

        return BindInsert([.. _table.Columns.Select(column => (column.Name, insert.Json))], (column, _) => new JsonColumnTerm(_table, column, json, insert.LeavesOthers), insert.Using);
    }

    private RowWritePlan BindInsert(ImmutableArray<(string Column, Term Value)> values, Func<ColumnSchema, Term, BoundTerm> bind, UsingClause clause)
    {
        var partition = new KeyPart?[_table.PartitionKey.Length];
        var clustering = new KeyPart?[_table.Clustering.Length];
        var writes = new List<ColumnWrite>();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, value) in values)
        {
            var column = Column(name);
            if (!seen.Add(name))
            {
                throw new CqlInvalidException($"The column names contains duplicates: {name}");
            }

            if (column.IsKey)
            {
                var parts = column.Kind == ColumnKind.PartitionKey ? partition : clustering;
                parts[column.Position] = KeyPart.Equal(column, bind(column, value));
            }
            else
            {
                writes.Add(WriteWhole(column, bind(column, value)));
            }
        }

        RequireAll(partition, _table.PartitionKey, "Some partition key parts are missing");
        var onlyStatic = Array.TrueForAll(clustering, c => c is null) && clustering.Length > 0
            && writes.Count > 0 && writes.TrueForAll(w => w.Column.Kind == ColumnKind.Static);
        if (!onlyStatic)
        {
            RequireAll(clustering, _table.Clustering, "Some clustering keys are missing");
        }

        var rows = onlyStatic ? null : new ClusteringFilter(_table.Clustering, [.. clustering!], null, null);
        return Plan(new PartitionKeys([.. partition!]), rows, writes, writesMarker: !onlyStatic, clause);
    }

    private static void RequireAll(KeyPart?[] parts, ImmutableArray<ColumnSchema> columns, string message)
    {
        var missing = columns.Where(c => parts[c.Position] is null).Select(c => c.Name).ToList();
        if (missing.Count > 0)
        {
            throw new CqlInvalidException($"{message}: {string.Join(", ", missing)}");
        }
    }

    private ColumnWrite WriteWhole(ColumnSchema column, BoundTerm value) => column.Type.IsMultiCell
        ? new CollectionWrite(column, [new ReplaceCollection(value)])
        : new SimpleWrite(column, value) { SkipsNull = _table.IsAddWins };

    private RowWritePlan BindUpdate(UpdateStatement update)
    {
        // Markers need not be bound in the order of the text: each carries its own index.
        var writes = new List<ColumnWrite>();
        foreach (var group in update.Assignments.GroupBy(a => a.Column, StringComparer.Ordinal))
        {
            var column = Column(group.Key);
            if (column.IsKey)
            {
                throw new CqlInvalidException($"PRIMARY KEY part {column.Name} found in SET part");
            }

            var assignments = group.ToList();
            if (column.IsCounter)
            {
                writes.Add(new CounterWrite(column, [.. assignments.Select(assignment => (Amount(column, assignment), assignment.Kind == AssignmentKind.Remove))]));
                continue;
            }

            if (assignments.Count > 1 && assignments.Exists(a => a.Kind == AssignmentKind.Set))
            {
                throw new CqlSyntaxException($"Multiple incompatible setting of column {column.Name}");
            }

            writes.Add(assignments[0].Kind == AssignmentKind.Set
                ? WriteWhole(column, Bind(column, assignments[0].Value))
                : new CollectionWrite(column, [.. assignments.Select(a => Operation(column, a))]));
        }

        var where = Where(update.Where, "UPDATE");
        return Plan(where.Partitions, RowsOf(where, writes, "UPDATE"), writes, writesMarker: false, update.Using);
    }

    private BoundTerm Amount(ColumnSchema column, Assignment assignment) => assignment.Kind switch
    {
        AssignmentKind.Append or AssignmentKind.Remove => Bind(column, assignment.Value),
        AssignmentKind.Set => throw new CqlInvalidException($"Cannot set the value of counter column {column.Name} (counters can only be incremented/decremented, not set)"),
        _ => throw new CqlInvalidException($"Invalid operation for counter column {column.Name}: only {column.Name} = {column.Name} + ... and {column.Name} = {column.Name} - ... are possible"),
    };

    private CollectionOperation Operation(ColumnSchema column, Assignment assignment)
    {
        var shown = assignment.Kind switch
        {
            AssignmentKind.Append => $"{column.Name} = {column.Name} + ...",
            AssignmentKind.Prepend => $"{column.Name} = ... + {column.Name}",
            AssignmentKind.Remove => $"{column.Name} = {column.Name} - ...",
            AssignmentKind.SetField => $"{column.Name}.{((FieldName)assignment.Key!).Name} = ...",
            _ => $"{column.Name}[...] = ...",
        };
        RequireMultiCell(column, shown);
        switch (assignment.Kind, column.Type)
        {
            case (AssignmentKind.SetField, UserType user):
                var field = (FieldName)assignment.Key!;
                var place = TermBinder.BindField(column, user, field);
                return new PutElement(column.Name, place, _terms.Bind(assignment.Value, user.FieldTypes[user.IndexOf(field.Name)], $"{column.Name}.{field.Name}"));
            case (AssignmentKind.Append, not UserType):
                return new AddToCollection(_terms.Bind(assignment.Value, column.Type, column.Name), prepend: false);
            case (AssignmentKind.Prepend, ListType):
                return new AddToCollection(_terms.Bind(assignment.Value, column.Type, column.Name), prepend: true);
            case (AssignmentKind.Remove, ListType):
                return new RemoveValues(column, _terms.Bind(assignment.Value, column.Type, column.Name));
            case (AssignmentKind.Remove, SetType):
                return new RemoveKeys(_terms.Bind(assignment.Value, column.Type, column.Name));
            case (AssignmentKind.Remove, MapType map):
                return new RemoveKeys(_terms.Bind(assignment.Value, new SetType(map.Key, frozen: false), column.Name));
            case (AssignmentKind.SetElement, ListType list):
                return new PutAtIndex(column, BindIndex(column, assignment.Key!), _terms.Bind(assignment.Value, list.Element, $"value({column.Name})"));
            case (AssignmentKind.SetElement, MapType map):
                return new PutElement(
                    column.Name,
                    _terms.Bind(assignment.Key!, map.Key, $"key({column.Name})"),
                    _terms.Bind(assignment.Value, map.Value, $"value({column.Name})"));
            default:
                throw new CqlInvalidException($"Invalid operation ({shown}) for column {column.Name} of type {column.Type.CqlName}");
        }
    }

    private BoundTerm BindIndex(ColumnSchema column, Term index) => _terms.Bind(index, NativeType.Int, $"idx({column.Name})");

    private static void RequireMultiCell(ColumnSchema column, string operation)
    {
        if (!column.Type.IsMultiCell)
        {
            var what = column.Type switch { CollectionType => "frozen collection", UserType => "frozen UDT", _ => "non collection" };
            throw new CqlInvalidException($"Invalid operation ({operation}) for {what} column {column.Name} of type {column.Type.CqlName}");
        }
    }

    private RowWritePlan BindColumnDeletion(DeleteStatement delete)
    {
        var operations = new SortedDictionary<string, List<CollectionOperation>>(StringComparer.Ordinal);
        var writes = new List<ColumnWrite>();
        foreach (var selection in delete.Selections)
        {
            var column = Column(selection.Column);
            if (column.IsKey)
            {
                throw new CqlInvalidException($"Invalid identifier {column.Name} for deletion (should not be a PRIMARY KEY part)");
            }

            if (selection.Key is null && !column.Type.IsMultiCell && !column.IsCounter)
            {
                writes.RemoveAll(w => w.Column == column);
                writes.Add(new SimpleWrite(column, new ConstantTerm(column.Type, null)));
                continue;
            }

            if (!operations.TryGetValue(column.Name, out var ofColumn))
            {
                operations.Add(column.Name, ofColumn = []);
            }

            ofColumn.Add(selection.Key is null ? new ClearCollection() : ElementDeletion(column, selection.Key));
        }

        writes.AddRange(operations.Select(o => new CollectionWrite(Column(o.Key), Deleting(o.Value))));
        var where = Where(delete.Where, "DELETE");
        return Plan(where.Partitions, RowsOf(where, writes, "DELETE"), writes, writesMarker: false, delete.Using, isDeletion: true);
    }

    /// <summary>Returns a DELETE's operations on one collection. If one deletes the whole collection, the redundant element deletions are dropped.</summary>
    private static ImmutableArray<CollectionOperation> Deleting(List<CollectionOperation> operations) =>
        operations.Find(o => o is ClearCollection) is { } all ? [all] : [.. operations];

    private CollectionOperation ElementDeletion(ColumnSchema column, Term key)
    {
        RequireMultiCell(column, $"DELETE {column.Name}[...]");
        return column.Type switch
        {
            UserType user when key is FieldName field => new PutElement(column.Name, TermBinder.BindField(column, user, field), null),
            not CollectionType => throw new CqlInvalidException($"Invalid deletion operation for column {column.Name} of type {column.Type.CqlName}"),
            _ when key is FieldName => throw new CqlInvalidException($"Invalid field deletion operation for non-UDT column {column.Name}"),
            ListType => new PutAtIndex(column, BindIndex(column, key), null),
            SetType set => new PutElement(column.Name, _terms.Bind(key, set.Element, $"value({column.Name})"), null),
            _ => new PutElement(column.Name, _terms.Bind(key, ((MapType)column.Type).Key, $"key({column.Name})"), null),
        };
    }

    private DeletionPlan BindRowDeletion(DeleteStatement delete)
    {
        var where = Where(delete.Where, "DELETE");
        AddWinsRules.CheckDeletion(_table, where.Rows);
        return new DeletionPlan
        {
            Table = _table,
            Ids = _ids,
            Partitions = where.Partitions,
            Rows = where.Rows,
            Stamps = Stamps(delete.Using, isInsert: false),
            Condition = ConditionBinder.Bind(_condition, _table, _terms),
            PartitionKeyMarkers = RoutingKey.Of(_table, _markers.ToImmutable()),
            Markers = _markers.ToImmutable(),
        };
    }

    private WhereBinder Where(ImmutableArray<Relation> relations, string statement)
    {
        Restriction.CheckRepeated(relations);
        var where = new WhereBinder(_table, _terms, relations);
        if (where.HasTokens)
        {
            throw new CqlInvalidException($"The token function cannot be used in WHERE clauses for {statement} statements");
        }

        if (where.OtherColumns.Count > 0)
        {
            throw new CqlInvalidException($"Non PRIMARY KEY columns found in where clause: {string.Join(", ", where.OtherColumns)}");
        }

        return where.HasAllPartitionParts
            ? where
            : throw new CqlInvalidException($"Some partition key parts are missing: {string.Join(", ", where.MissingPartitionParts)}");
    }

    /// <summary>
    /// The rows to write, each named by its full clustering key. Null if only static columns are written and no condition reads a row;
    /// clustering columns must then be unrestricted.
    /// </summary>
    private ClusteringFilter? RowsOf(WhereBinder where, List<ColumnWrite> writes, string statement)
    {
        var comparesRow = _condition is not null && _condition.Columns.Any(c => _table.Column(c.Column)?.Kind == ColumnKind.Regular);
        if (!_table.Clustering.IsEmpty && !comparesRow && writes.TrueForAll(w => w.Column.Kind == ColumnKind.Static))
        {
            return where.HasClustering
                ? throw new CqlInvalidException(
                    $"Invalid restrictions on clustering columns since the {statement} statement modifies only static columns ({where.FirstClustering})")
                : null;
        }

        if (where.Rows.HasRange)
        {
            throw new CqlInvalidException(statement == "UPDATE"
                ? $"Slice restrictions are not supported on the clustering columns in UPDATE statements ({where.FirstClustering})"
                : $"Range deletions are not supported for specific columns ({writes[0].Column.Name})");
        }

        return where.Rows.IsRows
            ? where.Rows
            : throw new CqlInvalidException($"Some clustering keys are missing: {string.Join(", ", where.MissingClustering)}");
    }

    private RowWritePlan Plan(PartitionKeys partitions, ClusteringFilter? rows, List<ColumnWrite> writes, bool writesMarker, UsingClause clause, bool isDeletion = false) => new()
    {
        Table = _table,
        Ids = _ids,
        Partitions = partitions,
        Rows = rows,
        StaticWrites = InOrder(writes, ColumnKind.Static),
        RegularWrites = InOrder(writes, ColumnKind.Regular),
        WritesMarker = writesMarker,
        IsDeletion = isDeletion,
        Stamps = Stamps(clause, isInsert: writesMarker),
        Condition = ConditionBinder.Bind(_condition, _table, _terms),
        PartitionKeyMarkers = RoutingKey.Of(_table, _markers.ToImmutable()),
        Markers = _markers.ToImmutable(),
    };

    private static ImmutableArray<ColumnWrite> InOrder(List<ColumnWrite> writes, ColumnKind kind) =>
        [.. writes.Where(w => w.Column.Kind == kind).OrderBy(w => w.Column.Id)];

    private StampTerms Stamps(UsingClause clause, bool isInsert) => new StampTerms(
        clause.Timestamp is null ? null : _terms.Bind(clause.Timestamp, NativeType.BigInt, "[timestamp]"),
        clause.TimeToLive is null ? null : _terms.Bind(clause.TimeToLive, NativeType.Int, "[ttl]"),
        _table.Options,
        isInsert).Checked();

    private ColumnSchema Column(string name) => _table.RequiredColumn(name);
}
