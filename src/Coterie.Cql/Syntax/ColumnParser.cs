namespace Coterie.Cql.Syntax;

/// <summary>Parses a column definition in CREATE TABLE or ALTER TABLE.</summary>
internal sealed class ColumnParser(Cursor cursor)
{
    public ColumnSyntax Parse()
    {
        var column = new ColumnSyntax(cursor.TakeName("name of a column"), new TypeParser(cursor).Parse(), cursor.TryTakeKeyword("static"));
        RefuseMask();
        return column;
    }

    public void RefuseMask()
    {
        if (cursor.IsKeyword("masked"))
        {
            throw new CqlInvalidException("Columns with a mask (MASKED WITH) are not supported; SELECT can mask what it shows");
        }
    }
}
