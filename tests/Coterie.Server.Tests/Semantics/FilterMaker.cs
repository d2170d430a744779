namespace Coterie.Server.Tests.Semantics;

/// <summary>Generates restrictions on non-key columns, with predicates for the values they match.</summary>
internal sealed class FilterMaker(ModelTable table, Random random, Func<Shape, byte[]> value)
{
    /// <param name="withIndexed">Whether the indexed column may be restricted; some statements cannot use an index.</param>
    /// <param name="column">The restricted column.</param>
    /// <returns>A predicate on the column's value, or null if no restriction was added.</returns>
    public Func<byte[], bool>? Add(StatementText statement, string before, bool withIndexed, out ModelColumn? column)
    {
        column = null;
        var schema = table.Schema;
        var columns = schema.Values.Where(one => withIndexed || one != schema.Indexed).ToList();
        if (columns.Count == 0 || random.Next(4) != 0)
        {
            return null;
        }

        column = withIndexed && schema.Indexed is not null && random.Next(2) == 0 ? schema.Indexed : columns[random.Next(columns.Count)];
        statement.Add($"{before}{column.Name} ");
        return column.Shape switch
        {
            Shape.IntList or Shape.IntSet => Contains(statement, Shape.Int, each: 1, at: 0),
            Shape.TextMap when column != schema.Indexed && random.Next(2) == 0 => Contains(statement, Shape.Text, each: 2, at: 0),
            Shape.TextMap => Contains(statement, Shape.Int, each: 2, at: 1),
            Shape.Int or Shape.Text when random.Next(2) == 0 => Between(statement, column),
            var shape => Equal(statement, shape),
        };
    }

    private Func<byte[], bool> Equal(StatementText statement, Shape shape)
    {
        var wanted = value(shape);
        statement.Add("= ").Add(shape, wanted);
        return found => ModelValues.Compare(shape, found, wanted) == 0;
    }

    /// <summary>Adds a lower bound, an upper bound, or both.</summary>
    private Func<byte[], bool> Between(StatementText statement, ModelColumn column)
    {
        var (lower, upper) = (value(column.Shape), value(column.Shape));
        var (hasLower, hasUpper) = random.Next(3) switch { 0 => (true, false), 1 => (false, true), _ => (true, true) };
        var (withLower, withUpper) = (random.Next(2) == 0, random.Next(2) == 0);
        if (hasLower)
        {
            statement.Add(withLower ? ">= " : "> ").Add(column.Shape, lower).Add(hasUpper ? $" AND {column.Name} " : "");
        }

        if (hasUpper)
        {
            statement.Add(withUpper ? "<= " : "< ").Add(column.Shape, upper);
        }

        return found => (!hasLower || ModelValues.Compare(column.Shape, found, lower) is var above && (above > 0 || (withLower && above == 0)))
            && (!hasUpper || ModelValues.Compare(column.Shape, found, upper) is var below && (below < 0 || (withUpper && below == 0)));
    }

    /// <param name="each">The number of parts per element: 2 for a map, otherwise 1.</param>
    /// <param name="at">The index of the part to compare.</param>
    private Func<byte[], bool> Contains(StatementText statement, Shape shape, int each, int at)
    {
        var wanted = value(shape);
        statement.Add(each == 2 && at == 0 ? "CONTAINS KEY " : "CONTAINS ").Add(shape, wanted);
        return found => ModelValues.Parts(found).Chunk(each).Any(element => ModelValues.Compare(shape, element[at], wanted) == 0);
    }
}
