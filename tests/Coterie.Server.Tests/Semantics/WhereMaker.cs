namespace Coterie.Server.Tests.Semantics;

/// <summary>Generates restrictions on clustering columns, with predicates for the rows they cover.</summary>
internal sealed class WhereMaker(ModelSchema schema, Random random, Func<Shape, byte[]> value)
{
    /// <summary>The number of leading clustering columns that the last restriction fixes to a single value.</summary>
    public int Fixed { get; private set; }

    public void AddPartition(StatementText statement, byte[][] key) =>
        statement.AddList(" AND ", schema.Partition.Zip(key).Select(k => (Action)(() => statement.Add($"{k.First.Name} = ").Add(k.First.Shape, k.Second))));

    /// <summary>Returns null if nothing is restricted.</summary>
    public Func<byte[][], bool>? AddClustering(StatementText statement)
    {
        var covers = new List<Func<byte[][], bool>>();
        var columns = schema.Clustering;
        var prefix = random.Next(columns.Count + 1);
        Fixed = 0;
        for (var i = 0; i < prefix; i++)
        {
            if (i + 1 < prefix && random.Next(5) == 0)
            {
                covers.Add(AddTuples(statement, i++));
                continue;
            }

            covers.Add(random.Next(4) == 0 ? AddIn(statement, i) : AddEqual(statement, i));
        }

        if (prefix < columns.Count && random.Next(2) == 0)
        {
            AddRange(statement, prefix, covers);
        }

        return covers.Count == 0 ? null : row => covers.TrueForAll(c => c(row));
    }

    private Func<byte[][], bool> AddEqual(StatementText statement, int index)
    {
        var (column, wanted) = (schema.Clustering[index], value(schema.Clustering[index].Shape));
        Fixed += Fixed == index ? 1 : 0;
        statement.Add($" AND {column.Name} = ").Add(column.Shape, wanted);
        return row => ModelValues.Compare(column.Shape, row[index], wanted) == 0;
    }

    private Func<byte[][], bool> AddIn(StatementText statement, int index)
    {
        var column = schema.Clustering[index];
        var wanted = Enumerable.Range(0, random.Next(4)).Select(_ => value(column.Shape)).ToList();
        statement.Add($" AND {column.Name} IN ");
        if (random.Next(3) == 0)
        {
            statement.Add("?").Values.Add(ModelValues.Collection(wanted.Count, wanted));
        }
        else
        {
            statement.Add("(").AddList(", ", wanted.Select(w => (Action)(() => statement.Add(column.Shape, w)))).Add(")");
        }

        return row => wanted.Exists(w => ModelValues.Compare(column.Shape, row[index], w) == 0);
    }

    /// <summary>Adds a multi-column IN over two columns.</summary>
    private Func<byte[][], bool> AddTuples(StatementText statement, int first)
    {
        var columns = schema.Clustering.Skip(first).Take(2).ToList();
        var wanted = Enumerable.Range(0, random.Next(1, 4)).Select(_ => columns.Select(column => value(column.Shape)).ToArray()).ToList();
        statement.Add($" AND ({columns[0].Name}, {columns[1].Name}) IN (").AddList(", ", wanted.Select(tuple => (Action)(() =>
            statement.Add("(").Add(columns[0].Shape, tuple[0]).Add(", ").Add(columns[1].Shape, tuple[1]).Add(")")))).Add(")");
        return row => wanted.Exists(tuple => columns.Select((column, i) => ModelValues.Compare(column.Shape, row[first + i], tuple[i]) == 0).All(static isSame => isSame));
    }

    private void AddRange(StatementText statement, int first, List<Func<byte[][], bool>> covers)
    {
        var which = random.Next(3);
        if (which != 0)
        {
            covers.Add(AddBound(statement, first, random.Next(2) == 0 ? ">" : ">="));
        }

        if (which != 1)
        {
            covers.Add(AddBound(statement, first, random.Next(2) == 0 ? "<" : "<="));
        }
    }

    private Func<byte[][], bool> AddBound(StatementText statement, int first, string comparison)
    {
        var columns = schema.Clustering.Skip(first).TakeWhile(c => c.Descending == schema.Clustering[first].Descending).ToList();
        columns = columns[..random.Next(1, columns.Count + 1)];
        var bound = columns.Select(c => value(c.Shape)).ToArray();
        var isTuple = columns.Count > 1 || random.Next(3) == 0;
        statement.Add($" AND {(isTuple ? "(" : "")}{string.Join(", ", columns.Select(c => c.Name))}{(isTuple ? ")" : "")} {comparison} {(isTuple ? "(" : "")}")
            .AddList(", ", columns.Zip(bound).Select(b => (Action)(() => statement.Add(b.First.Shape, b.Second)))).Add(isTuple ? ")" : "");
        return row =>
        {
            var order = 0;
            for (var i = 0; i < bound.Length && order == 0; i++)
            {
                order = ModelValues.Compare(columns[i].Shape, row[first + i], bound[i]);
            }

            return comparison switch { ">" => order > 0, ">=" => order >= 0, "<" => order < 0, _ => order <= 0 };
        };
    }
}
