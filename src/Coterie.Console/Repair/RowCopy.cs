using Coterie.Host.Admin.Trees;

namespace Coterie.WebConsole.Repair;

/// <summary>One replica's copy of a row, as it was found and as it is now. A version is null if the replica has no such row.</summary>
public sealed record RowCopy(string Node, RowVersionReport? Found, RowVersionReport? Now)
{
    public bool IsRepaired => Found?.Hash != Now?.Hash;
}
