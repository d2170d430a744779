using System.Security.Cryptography;
using System.Text;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Host.Backups;

/// <summary>What a table says in its comment until it is restored. With the table's id, that is all a restore needs to go on, on any node.</summary>
/// <param name="Backup">Its name.</param>
/// <param name="Replaces">The table whose place it takes; null: it has its name already.</param>
internal sealed record RestoreMark(string Backup, string? Replaces)
{
    private const string Before = "being restored from the backup ";
    private const string Between = " to replace ";
    private const int RunBytes = 6;

    /// <summary>Of UUIDs whose bits mean what their maker says.</summary>
    private const int IdVersion = 8;

    public string Comment => Replaces is null ? Before + Backup : Before + Backup + Between + Replaces;

    /// <summary>Null: it has none.</summary>
    public static RestoreMark? Of(TableSchema table) =>
        table.Options.Comment.StartsWith(Before, StringComparison.Ordinal) && table.Options.Comment[Before.Length..].Split(Between, 2) is var words
            ? new RestoreMark(words[0], words.ElementAtOrDefault(1))
            : null;

    /// <summary>Whether it still lacks rows. One that has taken the other's place has them all, although its mark goes only in the next entry.</summary>
    public static bool IsFilling(TableSchema table) => Of(table) is { } mark && !(mark.Replaces == table.Name && table.Id.Version == IdVersion);

    /// <summary>Whether a restore has made the table, and had not finished it at that earlier moment.</summary>
    public static bool WasUnfinished(TableSchema table, ClusterMetadata then) =>
        table.Id.Version == IdVersion && (then.Table(table.Keyspace, table.Name) is not { } earlier || earlier.Id != table.Id || IsFilling(earlier));

    /// <summary>Those that can be restored. The indexes of items are built again, and records of transactions mean nothing later.</summary>
    public static IEnumerable<TableSchema> TablesOf(ClusterMetadata metadata) =>
        metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values).Where(static table => !ItemSchema.IsInternal(table));

    /// <summary>The id of a restored table. Its first bytes are the same in all tables of one restore, and the others say which rows it gets. It outlasts the comment.</summary>
    /// <param name="run">The id of another table of the restore, or a random one for the first.</param>
    /// <param name="source">Names the rows, and the table that they are for.</param>
    public static Guid IdOf(Guid run, string source)
    {
        var first = run.ToByteArray(bigEndian: true).AsSpan(0, RunBytes);
        var id = SHA256.HashData([.. first, .. Encoding.UTF8.GetBytes(source)]).AsSpan(0, 16);
        first.CopyTo(id);
        id[6] = (byte)((IdVersion << 4) | (id[6] & 0x0F));
        id[8] = (byte)(0x80 | (id[8] & 0x3F));
        return new Guid(id, bigEndian: true);
    }
}
