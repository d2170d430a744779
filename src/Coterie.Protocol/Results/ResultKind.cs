namespace Coterie.Protocol;

/// <summary>The kinds of RESULT (native protocol v4 §4.2.5).</summary>
public enum ResultKind
{
    Void = 1,
    Rows = 2,
    SetKeyspace = 3,
    Prepared = 4,
    SchemaChange = 5,
}
