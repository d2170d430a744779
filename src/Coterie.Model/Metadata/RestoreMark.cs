using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>The marker in a table's comment while the table is being restored. The marker and the table's id let any node resume the restore.</summary>
/// <param name="Backup">The backup's name.</param>
/// <param name="Replaces">The name of the table that the marked table will replace, or null if the marked table already has its final name.</param>
public sealed record RestoreMark(string Backup, string? Replaces)
{
    private const string Before = "being restored from the backup ";
    private const string Between = " to replace ";
    private const string BeforePosition = "; attempt ";
    private const string BeforeToken = " is complete up to token ";
    private const int RunBytes = 6;

    /// <summary>The UUID version for custom, application-defined layouts.</summary>
    private const int IdVersion = 8;

    /// <summary>The first format level at which a marker may end with a position.</summary>
    public static FormatLevel PositionSince { get; } = new(10);

    public string Comment => Replaces is null ? Before + Backup : Before + Backup + Between + Replaces;

    public string CommentAt(string basis, Token done) =>
        string.Create(CultureInfo.InvariantCulture, $"{Comment}{BeforePosition}{basis}{BeforeToken}{done.Value}");

    /// <summary>The token up to which a table has all its rows. A position with another basis is ignored.</summary>
    public static Token DoneOf(TableSchema table, string basis) =>
        table.Options.Comment.Split($"{BeforePosition}{basis}{BeforeToken}") is [_, var token]
        && long.TryParse(token, CultureInfo.InvariantCulture, out var done)
            ? new Token(done)
            : Token.Minimum;

    /// <summary>Returns the table's marker, or null if it has none.</summary>
    public static RestoreMark? Of(TableSchema table) =>
        table.Options.Comment.StartsWith(Before, StringComparison.Ordinal)
        && table.Options.Comment[Before.Length..].Split(BeforePosition)[0].Split(Between, 2) is var words
            ? new RestoreMark(words[0], words.ElementAtOrDefault(1))
            : null;

    /// <summary>Whether a restore is still writing rows to the table. A table that has replaced the old table is complete, even if still marked.</summary>
    public static bool IsFilling(TableSchema table) => Of(table) is { } mark && !(mark.Replaces == table.Name && table.Id.Version == IdVersion);

    /// <summary>Whether a restore created the table, and had not finished restoring it in the earlier metadata <paramref name="then"/>.</summary>
    public static bool WasUnfinished(TableSchema table, ClusterMetadata then) =>
        table.Id.Version == IdVersion && (then.Table(table.Keyspace, table.Name) is not { } earlier || earlier.Id != table.Id || IsFilling(earlier));

    /// <summary>Returns the restorable tables. DynamoDB indexes are rebuilt instead, and transaction records are obsolete.</summary>
    public static IEnumerable<TableSchema> TablesOf(ClusterMetadata metadata) =>
        metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.VisibleTables);

    /// <summary>Derives a restored table's id, which still identifies the table as restored after the marker is removed. The first bytes are shared by all
    /// tables of one restore, and the rest identify the source rows.</summary>
    /// <param name="run">The id of another table of the same restore, or a random id for the first table.</param>
    /// <param name="source">Identifies the source rows and their target table.</param>
    public static Guid IdOf(Guid run, string source)
    {
        var first = run.ToByteArray(bigEndian: true).AsSpan(0, RunBytes);
        var id = SHA256.HashData([.. first, .. Encoding.UTF8.GetBytes(source)]).AsSpan(0, 16);
        first.CopyTo(id);
        id[6] = (byte)((IdVersion << 4) | (id[6] & 0x0F));
        id[8] = (byte)(0x80 | (id[8] & 0x3F));
        return new Guid(id, bigEndian: true);
    }

    /// <summary>Whether an alteration records a position for a marker that the table does not have.</summary>
    internal static bool IsLatePosition(TableSchema table, TableSchema altered) =>
        Of(altered) is { } mark && altered.Options.Comment != mark.Comment && mark != Of(table);
}
