namespace Coterie.Cql.Plans;

/// <summary>Gives a selection's terms access to the current row.</summary>
internal interface IRowValues
{
    /// <summary>Gets the value at this location, valid until the next call. Returns false if it is null.</summary>
    bool TryGet(in Projected place, out ReadOnlySpan<byte> value);
}

/// <summary>The context in which terms are evaluated.</summary>
internal readonly struct TermContext(BoundValues values)
{
    public BoundValues Values { get; } = values;

    /// <summary>The current row of a SELECT; otherwise null.</summary>
    public IRowValues? Row { get; init; }

    /// <summary>True if the term is evaluated for each of several written rows, so that <c>uuid()</c> must differ between them.</summary>
    public bool IsForEachRow { get; init; }
}
