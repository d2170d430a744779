namespace Coterie.Cql.Plans;

/// <summary>The row that a selection is about.</summary>
internal interface IRowValues
{
    /// <summary>The value at this place, good until the next call. False: it has none.</summary>
    bool TryGet(in Projected place, out ReadOnlySpan<byte> value);
}

/// <summary>What terms are evaluated with.</summary>
internal readonly struct TermContext(BoundValues values)
{
    public BoundValues Values { get; } = values;

    /// <summary>The row that is selected; null where there is none.</summary>
    public IRowValues? Row { get; init; }

    /// <summary>The term gives a value for each of several rows that are written, and <c>uuid()</c> must differ between them.</summary>
    public bool IsForEachRow { get; init; }
}
