namespace Coterie.Cql.Plans;

/// <summary>Checks that a batch's conditions on one row (or the static row) are of one kind: EXISTS, NOT EXISTS or column values.</summary>
internal static class ConditionKinds
{
    private enum Kind : byte
    {
        Exists,
        NotExists,
        Columns,
    }

    /// <param name="conditions">Each condition with its row's key; an empty key means the static row.</param>
    /// <exception cref="CqlInvalidException">A row has conditions of several kinds.</exception>
    public static void Check(IEnumerable<(RowCondition? Condition, byte[] EntryKey)> conditions)
    {
        var kinds = new Dictionary<string, Kind>(StringComparer.Ordinal);
        foreach (var (condition, entryKey) in conditions)
        {
            switch (condition)
            {
                case ExistenceCondition existence:
                    Add(kinds, entryKey, existence.MustExist ? Kind.Exists : Kind.NotExists);
                    break;
                case not null:
                    if (condition.IsAboutRow)
                    {
                        Add(kinds, entryKey, Kind.Columns);
                    }

                    if (condition.Columns.Any(static column => column.Kind == Model.Schema.ColumnKind.Static))
                    {
                        Add(kinds, [], Kind.Columns);
                    }

                    break;
            }
        }
    }

    private static void Add(Dictionary<string, Kind> kinds, byte[] entryKey, Kind kind)
    {
        var row = Convert.ToHexString(entryKey);
        if (!kinds.TryAdd(row, kind) && kinds[row] != kind)
        {
            throw new CqlInvalidException(kind == Kind.Columns || kinds[row] == Kind.Columns
                ? "Cannot mix IF conditions and IF [NOT] EXISTS for the same row"
                : "Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row");
        }
    }
}
