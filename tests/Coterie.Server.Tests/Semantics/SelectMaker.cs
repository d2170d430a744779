using System.Buffers.Binary;

namespace Coterie.Server.Tests.Semantics;

/// <param name="Expected">The rows, each value as hexadecimal bytes or "null".</param>
internal sealed record MadeSelect(StatementText Statement, List<string> Expected, int PageSize);

/// <summary>Generates SELECTs of every form and computes their expected results from the model.</summary>
internal sealed class SelectMaker(ModelTable table, WriteMaker writes, Random random)
{
    private readonly FilterMaker _filters = new(table, random, writes.Value);
    private Func<byte[][], bool>? _covers;
    private Func<byte[], bool>? _passes;
    private ModelColumn? _filtered;
    private bool _reversed;
    private bool _isGrouped;

    public MadeSelect Make(long now)
    {
        var statement = new StatementText(random);
        _covers = null;
        _passes = null;
        _reversed = false;
        var form = random.Next(12);
        var isAggregate = form is 0 or 1;
        var isDistinct = !isAggregate && form == 2;
        _isGrouped = isAggregate && random.Next(2) == 0;
        List<Func<List<ResultRow>, byte[]?>> aggregates = isAggregate ? Aggregates(statement) : [];
        var columns = isAggregate ? [] : Selection(statement, isDistinct);
        statement.Add($" FROM {Schema.Name}");
        var partitions = Where(statement, isDistinct);
        var ofEach = isAggregate || isDistinct || random.Next(6) > 0 ? int.MaxValue : random.Next(1, 4);
        statement.Add(ofEach == int.MaxValue ? "" : " PER PARTITION LIMIT ");
        _ = ofEach == int.MaxValue ? statement : statement.AddInt(ofEach);
        var grouped = _isGrouped ? GroupBy(statement) : null;
        var rows = partitions.SelectMany(p => RowsOf(p, isDistinct, now).Where(Passes).Take(ofEach)).ToList();
        var groupsMax = int.MaxValue;
        if (random.Next(3) == 0)
        {
            var limit = random.Next(1, 12);
            statement.Add(" LIMIT ").AddInt(limit);
            rows = isAggregate ? rows : rows[..Math.Min(limit, rows.Count)];
            groupsMax = limit;
        }

        if (_passes is not null)
        {
            statement.Add(" ALLOW FILTERING");
        }

        List<string> expected = isAggregate
            ? [.. Groups(rows, grouped).Take(groupsMax).Select(group => string.Join(", ", aggregates.Select(aggregate => Show(aggregate(group)))))]
            : [.. rows.Select(r => string.Join(", ", columns.Select(c => Show(c(r)))))];
        return new MadeSelect(statement, expected, random.Next(3) == 0 ? 0 : random.Next(1, 6));
    }

    public static string Show(byte[]? value) => value is null ? "null" : Convert.ToHexString(value);

    private ModelSchema Schema => table.Schema;

    private sealed record ResultRow(ModelPartition Partition, SeenRow Static, SeenRow? Row, long Now);

    private List<Func<List<ResultRow>, byte[]?>> Aggregates(StatementText statement)
    {
        List<Func<List<ResultRow>, byte[]?>> made = [static rows => BigInt(rows.Count)];
        List<string> texts = ["count(*)"];
        foreach (var column in Schema.Columns.Where(column => column.Role != Role.Clustering && random.Next(4) == 0))
        {
            var value = ValueOf(column);
            IEnumerable<byte[]> Values(List<ResultRow> rows) => rows.Select(value).OfType<byte[]>();
            var order = Comparer<byte[]>.Create((left, right) => ModelValues.Compare(column.Shape, left, right));
            var (name, aggregate) = (column.Shape, random.Next(4)) switch
            {
                (Shape.Int or Shape.Text, 0) => ("min", rows => Values(rows).Min(order)),
                (Shape.Int or Shape.Text, 1) => ("max", rows => Values(rows).Max(order)),
                (Shape.Int, 2) => ("sum", rows => BigInt(Values(rows).Sum(static one => (long)BinaryPrimitives.ReadInt32BigEndian(one)))),
                _ => ("count", (Func<List<ResultRow>, byte[]?>)(rows => BigInt(Values(rows).Count()))),
            };
            texts.Add(name == "sum" ? $"sum(CAST({column.Name} AS bigint))" : $"{name}({column.Name})");
            made.Add(aggregate);
        }

        statement.Add($"SELECT {string.Join(", ", texts)}");
        return made;
    }

    /// <returns>A function that returns a row's group key.</returns>
    private Func<ResultRow, string> GroupBy(StatementText statement)
    {
        var columns = Schema.Partition.Concat(Schema.Clustering.Take(random.Next(Schema.Clustering.Count + 1))).ToList();
        statement.Add($" GROUP BY {string.Join(", ", columns.Select(static column => column.Name))}");
        var values = columns.Select(ValueOf).ToList();
        return row => string.Join('|', values.Select(value => Show(value(row))));
    }

    /// <summary>Without GROUP BY there is exactly one group, even if there are no rows.</summary>
    private static IEnumerable<List<ResultRow>> Groups(List<ResultRow> rows, Func<ResultRow, string>? grouped) =>
        grouped is null ? [rows] : rows.GroupBy(grouped).Select(static group => group.ToList());

    private List<Func<ResultRow, byte[]?>> Selection(StatementText statement, bool isDistinct)
    {
        var columns = isDistinct
            ? [.. Schema.Partition, .. Schema.Statics.Where(_ => random.Next(2) == 0)]
            : Schema.Columns.Where(_ => random.Next(2) == 0).DefaultIfEmpty(Schema.Columns[^1]).ToArray();
        random.Shuffle(columns);
        var selected = new List<Func<ResultRow, byte[]?>>();
        statement.Add(isDistinct ? "SELECT DISTINCT " : "SELECT ").AddList(", ", columns.Select(c => (Action)(() => selected.Add(Select(statement, c, isDistinct)))));
        return selected;
    }

    private Func<ResultRow, byte[]?> Select(StatementText statement, ModelColumn column, bool isDistinct)
    {
        if (column.Shape == Shape.TextMap && !isDistinct && random.Next(3) == 0)
        {
            var key = writes.Value(Shape.Text);
            statement.Add($"{column.Name}[").Add(Shape.Text, key).Add("]");
            return row => Seen(row, column)?.Elements!.Find(element => element.Key.AsSpan().SequenceEqual(key)).Cell?.Value;
        }

        var choice = isDistinct || column.IsKey || column.IsMultiCell ? 0 : random.Next(4);
        choice = choice == 1 && table.Schema.Order != WriteOrder.Client ? 0 : choice;
        statement.Add(choice switch { 1 => $"writetime({column.Name})", 2 => $"ttl({column.Name})", _ => column.Name });
        return choice switch
        {
            1 => row => Seen(row, column)?.Cell is { } cell ? BigInt(table.Schema.FirstTimestamp + cell.Timestamp) : null,
            2 => row => Seen(row, column)?.Cell is { Kind: ModelKind.Expiring } cell ? ModelValues.Int((int)(cell.ExpiresAt - row.Now)) : null,
            _ => ValueOf(column),
        };
    }

    private Func<ResultRow, byte[]?> ValueOf(ModelColumn column)
    {
        var position = column.Role == Role.Partition ? Schema.Partition.ToList().IndexOf(column) : Schema.Clustering.ToList().IndexOf(column);
        return column.Role switch
        {
            Role.Partition => row => row.Partition.Key[position],
            Role.Clustering => row => row.Row?.Key![position],
            _ => row => Seen(row, column)?.Value,
        };
    }

    private static SeenColumn? Seen(ResultRow row, ModelColumn column) =>
        (column.Role == Role.Static ? row.Static : row.Row)?.Columns.GetValueOrDefault(column.Name);

    private IEnumerable<ModelPartition> Where(StatementText statement, bool isDistinct)
    {
        switch (random.Next(isDistinct ? 4 : 8))
        {
            case 0:
                Filter(statement, " WHERE ", isDistinct);
                return ByToken();
            case 1:
                return InTokens(statement, isDistinct);
            case 2:
                return In(statement, isDistinct);
            default:
                var partition = Known();
                statement.Add(" WHERE ");
                var where = new WhereMaker(Schema, random, writes.KeyValue);
                where.AddPartition(statement, partition.Key);
                _covers = isDistinct ? null : where.AddClustering(statement);
                Filter(statement, " AND ", isDistinct);
                OrderBy(statement, where, isDistinct || (_passes is not null && _filtered == Schema.Indexed));
                return [partition];
        }
    }

    private void Filter(StatementText statement, string before, bool isDistinct, bool withIndexed = true) =>
        _passes = isDistinct ? null : _filters.Add(statement, before, withIndexed, out _filtered);

    private bool Passes(ResultRow row) => _passes is null || (Seen(row, _filtered!)?.Value is { } value && _passes(value));

    private void OrderBy(StatementText statement, WhereMaker where, bool isRefused)
    {
        if (isRefused || _isGrouped || random.Next(2) == 0 || Schema.Clustering.Count == 0)
        {
            return;
        }

        _reversed = random.Next(3) > 0;
        var first = random.Next(Math.Min(where.Fixed, Schema.Clustering.Count - 1) + 1);
        var columns = Schema.Clustering.Skip(first).Take(random.Next(1, Schema.Clustering.Count - first + 1));
        statement.Add(" ORDER BY " + string.Join(", ", columns.Select(c => $"{c.Name} {(c.Descending != _reversed ? "DESC" : "ASC")}")));
    }

    private ModelPartition Known() => table.All.Any() && random.Next(8) > 0 ? table.All.ElementAt(random.Next(table.All.Count())) : table.Partition(writes.PartitionKey());

    private IEnumerable<ModelPartition> ByToken() =>
        table.All.OrderBy(p => p.Token).ThenBy(p => p, Comparer<ModelPartition>.Create((l, r) => l.KeyBytes.AsSpan().SequenceCompareTo(r.KeyBytes)));

    private List<ModelPartition> InTokens(StatementText statement, bool isDistinct)
    {
        var (lower, upper) = (AnyToken(), AnyToken());
        var (withLower, withUpper) = (random.Next(4) > 0, random.Next(4) > 0);
        var (lowerInclusive, upperInclusive) = (random.Next(2) == 0, random.Next(2) == 0);
        var token = $"token({string.Join(", ", Schema.Partition.Select(c => c.Name))})";
        if (withLower || withUpper)
        {
            statement.Add(" WHERE ");
        }

        if (withLower)
        {
            statement.Add($"{token} {(lowerInclusive ? ">=" : ">")} ").AddLong(lower).Add(withUpper ? " AND " : "");
        }

        if (withUpper)
        {
            statement.Add($"{token} {(upperInclusive ? "<=" : "<")} ").AddLong(upper);
        }

        Filter(statement, withLower || withUpper ? " AND " : " WHERE ", isDistinct);

        // As an upper bound, the minimum token means the end of the ring. Drivers write the last token range that way.
        return [.. ByToken().Where(p => (!withLower || (lowerInclusive ? p.Token >= lower : p.Token > lower))
            && (!withUpper || upper == long.MinValue || (upperInclusive ? p.Token <= upper : p.Token < upper)))];
    }

    private long AnyToken() => random.Next(6) switch
    {
        0 => long.MinValue,
        1 => long.MaxValue,
        2 => random.NextInt64(long.MinValue, long.MaxValue),
        _ => Known().Token + random.Next(-1, 2),
    };

    private List<ModelPartition> In(StatementText statement, bool isDistinct)
    {
        statement.Add(" WHERE ");
        List<byte[][]> keys = [[]];
        statement.AddList(" AND ", Schema.Partition.Select(column => (Action)(() =>
        {
            var values = Enumerable.Range(0, random.Next(1, 4)).Select(_ => writes.PartitionKey()[Schema.Partition.ToList().IndexOf(column)]).ToList();
            statement.Add($"{column.Name} IN (").AddList(", ", values.Select(v => (Action)(() => statement.Add(column.Shape, v)))).Add(")");
            var distinct = values.DistinctBy(Convert.ToHexString).Order(Comparer<byte[]>.Create((l, r) => ModelValues.Compare(column.Shape, l, r)));
            keys = [.. keys.SelectMany(k => distinct.Select(v => (byte[][])[.. k, v]))];
        })));
        _covers = isDistinct ? null : new WhereMaker(Schema, random, writes.KeyValue).AddClustering(statement);
        Filter(statement, " AND ", isDistinct, withIndexed: false);
        return [.. keys.Select(table.Partition)];
    }

    private List<ResultRow> RowsOf(ModelPartition partition, bool isDistinct, long now)
    {
        var (all, fixedRow) = (partition.Rows(now), partition.Static(now));
        var rows = all.Where(r => _covers is null || _covers(r.Key!)).ToList();
        if (_reversed)
        {
            rows.Reverse();
        }

        if (isDistinct)
        {
            return all.Count > 0 || fixedRow.IsLive ? [new ResultRow(partition, fixedRow, null, now)] : [];
        }

        return rows.Count == 0 && _covers is null && fixedRow.IsLive
            ? [new ResultRow(partition, fixedRow, null, now)]
            : [.. rows.Select(r => new ResultRow(partition, fixedRow, r, now))];
    }

    private static byte[] BigInt(long value)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }
}
