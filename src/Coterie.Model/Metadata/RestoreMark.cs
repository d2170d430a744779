using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>Marks a table that is being restored. The marker and the table's id let any node resume the restore.</summary>
/// <remarks>
/// From format level 11, the marker is <see cref="TableOptions.Restore"/>, which no statement can set, and the table's comment only
/// repeats it for people. Below that level, the comment itself is the marker. Users can write comments, so it then counts only if the
/// table's id was derived by a restore.
/// </remarks>
/// <param name="Backup">The backup's name.</param>
/// <param name="Replaces">The name of the table that the marked table will replace, or null if the marked table already has its final name.</param>
public sealed record RestoreMark(string Backup, string? Replaces)
{
    private const string Before = "being restored from the backup ";
    private const string Between = " to replace ";
    private const string BeforePosition = "; attempt ";
    private const string BeforeToken = " is complete up to token ";
    private const int RunBytes = 6;
    private const int TextBytesMax = 1_024;

    /// <summary>The UUID version for custom, application-defined layouts.</summary>
    private const int IdVersion = 8;

    /// <summary>The first format level at which a marker may end with a position.</summary>
    public static FormatLevel PositionSince { get; } = new(10);

    /// <summary>The first format level with <see cref="TableOptions.Restore"/>.</summary>
    public static FormatLevel TypedSince { get; } = new(11);

    public string Comment => Replaces is null ? Before + Backup : Before + Backup + Between + Replaces;

    public string CommentAt(string basis, Token done) =>
        string.Create(CultureInfo.InvariantCulture, $"{Comment}{BeforePosition}{basis}{BeforeToken}{done.Value}");

    /// <summary>How far the restore has filled the table; null if no position is recorded.</summary>
    public RestorePosition? Position { get; init; }

    /// <summary>
    /// Returns the token up to which a table has all its rows. That is the minimum token if no position is recorded, or if the position has
    /// another basis (<see cref="RestorePosition"/>).
    /// </summary>
    public static Token DoneOf(TableSchema table, string basis)
    {
        if (table.Options.Restore is { } mark)
        {
            return mark.Position is { } position && position.Basis == basis ? position.Done : Token.Minimum;
        }

        return table.Options.Comment.Split($"{BeforePosition}{basis}{BeforeToken}") is [_, var token]
            && long.TryParse(token, CultureInfo.InvariantCulture, out var done)
                ? new Token(done)
                : Token.Minimum;
    }

    /// <summary>Returns the table's marker without its position, or null if it has none.</summary>
    public static RestoreMark? Of(TableSchema table) =>
        table.Options.Restore is { } mark ? mark with { Position = null } : table.Id.Version == IdVersion ? InComment(table) : null;

    /// <summary>Parses the table's comment as a marker; null if it is none. A user may have written that comment.</summary>
    public static RestoreMark? InComment(TableSchema table) =>
        table.Options.Comment.StartsWith(Before, StringComparison.Ordinal)
        && table.Options.Comment[Before.Length..].Split(BeforePosition)[0].Split(Between, 2) is var words
            ? new RestoreMark(words[0], words.ElementAtOrDefault(1))
            : null;

    /// <summary>Adds this marker to the options of a new table.</summary>
    public TableOptions On(TableOptions options) => options with { Comment = Comment, Restore = this };

    /// <summary>The alteration that records a position, in the form in which the table was marked.</summary>
    public SetTableOptions At(RestorePosition position, TableSchema table) => table.Options.Restore is null
        ? new(new TableOptions { Comment = CommentAt(position.Basis, position.Done) }, GivenOptions.Comment)
        : new(new TableOptions { Restore = this with { Position = position } }, GivenOptions.None);

    /// <summary>Whether a restore is still writing rows to the table. A table that has replaced the old table is complete, even if still marked.</summary>
    public static bool IsFilling(TableSchema table) => Of(table) is { } mark && !(mark.Replaces == table.Name && table.Id.Version == IdVersion);

    /// <summary>Whether a restore created the table, and had not finished restoring it in the earlier metadata <paramref name="then"/>.</summary>
    public static bool WasUnfinished(TableSchema table, ClusterMetadata then) =>
        table.Id.Version == IdVersion && (then.Table(table.Keyspace, table.Name) is not { } earlier || earlier.Id != table.Id || IsFilling(earlier));

    /// <summary>Returns the restorable tables. DynamoDB indexes are rebuilt instead, and transaction records are obsolete.</summary>
    public static IEnumerable<TableSchema> TablesOf(ClusterMetadata metadata) =>
        metadata.Keyspaces.Values.Where(static keyspace => !keyspace.IsStartCheck).SelectMany(static keyspace => keyspace.VisibleTables);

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
    internal static bool IsLatePosition(TableSchema table, TableSchema altered) => altered.Options.Restore is not null
        ? table.Options.Restore is null || Of(altered) != Of(table)
        : InComment(altered) is { } mark && altered.Options.Comment != mark.Comment && mark != InComment(table);

    /// <summary>Whether a change gives a table a restore marker through its comment alone, which the table did not have before.</summary>
    internal static bool IsImitated(TableSchema? before, TableSchema table) =>
        table.Options.Restore is null && Of(table) is { } mark && (before is not { Options.Restore: null } || mark != Of(before));

    internal void Write(IBufferWriter<byte> writer)
    {
        writer.WriteString(Backup);
        writer.WriteString(Replaces ?? "");
        writer.WriteString(Position?.Basis ?? "");
        writer.WriteInt64(Position?.Done.Value ?? 0);
    }

    internal static RestoreMark Read(ref ByteReader reader)
    {
        var (backup, replaces) = (reader.ReadString(TextBytesMax, "name of a backup"), reader.ReadString(TextBytesMax, "table name"));
        var position = new RestorePosition(reader.ReadString(TextBytesMax, "basis of a restore"), new Token(reader.ReadInt64()));
        return new RestoreMark(backup, replaces.Length > 0 ? replaces : null) { Position = position.Basis.Length > 0 ? position : null };
    }
}

/// <summary>How far a restore has filled a table.</summary>
/// <param name="Basis">
/// A digest of where the rows came from and where they went. The position is valid only while this digest stays the same.
/// </param>
/// <param name="Done">The token up to which the table has all its rows.</param>
public sealed record RestorePosition(string Basis, Token Done);
