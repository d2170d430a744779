using Coterie.Backups.Catalog;
using Coterie.Host.Backups;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Backups.Restores;

/// <summary>Decides which tables of a backup to restore, under which names, and from which nodes' parts of the backup. It changes nothing.</summary>
/// <param name="metadata">The newest metadata among the parts.</param>
internal sealed class RestorePlan(RestoreRequest request, IReadOnlyList<BackupPart> parts, ClusterMetadata metadata)
{
    private const int SimilarNamesMax = 5;

    private readonly Dictionary<NodeId, BackupPart> _parts = parts.ToDictionary(static part => part.Node);
    private readonly List<BackupPlacement> _moments = [.. parts.Select(static part => part.Kept).DistinctBy(static moment => moment.Epoch).OrderBy(static moment => moment.Epoch)];

    /// <summary>The tables to restore: their schemas in the backup, and their final names.</summary>
    public IReadOnlyList<RestoredTable> Tables { get; } = Chosen(request, parts, metadata);

    public static RestorePlan Of(RestoreRequest request, IReadOnlyList<BackupPart> parts) =>
        new(request, parts, parts.MaxBy(static part => part.Metadata.Epoch)!.Metadata);

    public IReadOnlyList<BackupPart> Parts => parts;

    public ClusterMetadata Metadata => metadata;

    /// <summary>The backup's name.</summary>
    public string Backup => parts[0].Description.Backup;

    public bool HasRoles => request.Roles;

    public bool Replaces => request.Replace;

    public bool AllowsIncomplete => request.Incomplete;

    /// <summary>The keyspaces to restore. Unless single tables are chosen, these include the keyspaces that have none.</summary>
    public IEnumerable<string> Keyspaces =>
        request is { Tables: [], As: null }
            ? metadata.Keyspaces.Values.Where(static keyspace => !keyspace.IsStartCheck).Select(static keyspace => keyspace.Name)
            : Tables.Select(static table => table.Schema.Keyspace)
                .Union(metadata.Keyspaces.Keys.Where(keyspace => request.Tables.Any(name => IsKeyspace(keyspace, name))));

    /// <summary>Notes about what the backup contains only partly, and about rows that will expire.</summary>
    public IEnumerable<string> Notes => [.. UnfinishedNotes, .. IncompleteNotes, .. DatacenterNotes, .. ExpiryNotes];

    private IEnumerable<string> DatacenterNotes => parts[0].Manifest is { Datacenter: { } only }
        ?
        [
            $"this is a backup of data centre {only} alone: it has the writes at LOCAL_QUORUM there, and may lack others",
            .. from keyspace in metadata.Keyspaces.Values
               where !keyspace.IsStartCheck && !BackupPlacement.HasCopies(keyspace, only)
               select $"the tables of {keyspace.Name} are left out: it has no copies in {only}",
            .. from keyspace in Tables.Select(static table => table.Schema.Keyspace).Distinct()
               where parts.Any(part => part.Description.Lacks.Any(range => range.Keyspace == keyspace && range.LastEntry is not null))
               select $"{keyspace} is leader-based, and {only} was cut off: its last writes may be missing, at any level",
        ]
        : from datacenter in parts[0].Manifest?.MissingDatacenters ?? []
          select $"the backup has too few parts of data centre {datacenter}: writes at LOCAL_QUORUM there may be missing";

    private IEnumerable<string> ExpiryNotes =>
        from table in Tables
        let attribute = (table.Schema.Options.Items as ItemTable)?.ExpiryAttribute
        where attribute is not null || table.Schema.Options.DefaultTimeToLiveSeconds > 0
        select attribute is null
            ? $"{table.FullName} has a TTL, and its rows expire at their original times"
            : $"{table.FullName} has expiry on, so items whose {attribute} has passed are deleted soon. UpdateTimeToLive turns that off";

    private IEnumerable<string> IncompleteNotes =>
        from table in Tables
        where request.Incomplete && BackupCoverage.GapsOf(_moments, metadata, [table.Schema], IsThere).Count > 0
        select $"{table.FullName} may lack rows, or have deleted ones: the backup has too few of its replicas";

    private IEnumerable<string> UnfinishedNotes =>
        from table in RestoreMark.TablesOf(metadata)
        let isChosen = Tables.Any(chosen => chosen.Schema == table)
        where (isChosen || request.Tables.Count == 0 || request.Tables.Any(name => IsKeyspaceOf(table, name)))

        // A comment alone may be a user's text, or the marker of a table that was dropped and brought back with another id.
        where IsPartlyRestored(parts, table) || (RestoreMark.Of(table) is null && RestoreMark.InComment(table) is not null)
        select $"{WasHalf(table)}{(IsPartlyRestored(parts, table) ? "" : ", if its comment is right")}: "
            + (isChosen ? "rows may be missing"
                : IsUnfinishedReplacement(table) ? "it is left out"
                : $"it is left out. {WhereToFind(table)}");

    /// <summary>The highest of the parts' timestamp ceilings for the table; null if a part has none, as before format level 11.</summary>
    public WriteTimestamp? StampCeilingOf(TableSchema table)
    {
        var (id, ceilings) = (table.StorageId.Value, parts.Select(static part => part.Description.StampCeilings).ToList());
        return ceilings.TrueForAll(one => one?.ContainsKey(id) == true) ? new WriteTimestamp(ceilings.Max(one => one![id])) : null;
    }

    /// <summary>Rejects a table that was backed up while it was only partly restored, unless the request allows incomplete data and replaces nothing.</summary>
    /// <exception cref="BackupException">The check failed; the message says what to do.</exception>
    public void CheckTables()
    {
        if ((!request.Incomplete || request.Replace) && Tables.FirstOrDefault(table => IsPartlyRestored(parts, table.Schema))?.Schema is { } half)
        {
            throw new BackupException(
                $"{WasHalf(half)}, so rows may be missing. {WhereToFind(half)}. "
                + (!request.Tables.Contains($"{half.Keyspace}.{half.Name}")
                    ? "You can restore the other tables with --incomplete"
                    : "You can restore what this backup has with --incomplete, but never with --replace"));
        }
    }

    /// <summary>Checks that the backup is complete, unless the request allows an incomplete one.</summary>
    /// <exception cref="BackupException">Parts or ranges are missing; the message says what to do.</exception>
    public void CheckParts()
    {
        if (BackupCoverage.AreAllOfComplete(parts))
        {
            return;
        }

        // A node that was still joining held no data.
        var absent = metadata.Nodes.Values.Where(member => !member.Tokens.IsEmpty && !_parts.ContainsKey(member.Id)).ToList();
        if (parts[0].Manifest is { Complete: true } manifest)
        {
            // A complete backup does not need the nodes that were down.
            absent.RemoveAll(member => !manifest.Parts.Contains(member.Id.ToString()));
        }

        var gaps = BackupCoverage.GapsOf(_moments, metadata, Tables.Select(static table => table.Schema), (member, table, end) => IsThere(member, table, end));
        if (request.Incomplete || (gaps.Count == 0 && (absent.Count == 0 || parts[0] is { LocalStorePath: null, Manifest.Complete: true })))
        {
            return;
        }

        var backup = $"{parts[0].Store.Address}/{parts[0].BackupFolder}";
        var copy = string.Join("; ", absent.Select(member => parts[0].LocalStorePath is null
            ? $"{backup}/{member.Id}, the part of {member.Label}, is missing or damaged"
            : $"copy {backup}/{member.Id} from the machine of {member.Label}, if it took part"));
        throw new BackupException(
            $"the backup is incomplete here: {(absent.Count > 0 ? copy : "it was taken by nodes that had lost data")}. "
            + (gaps.Count == 0 ? "What is here has everything written at QUORUM" : $"Without it there may be no copy of rows in {gaps.Count} token ranges")
            + "; restore what is here with --incomplete");
    }

    /// <summary>Returns the nodes whose rows are merged, each with its ranges. A leader-based range is read from only one replica: the Raft log keeps the
    /// replicas equal, and a second replica could bring back data that the first has swept.</summary>
    /// <remarks>That replica has the most entries, and then the latest part, so that most ranges show the same moment.</remarks>
    /// <param name="damaged">The nodes whose parts are left out.</param>
    public IEnumerable<PartRanges> SourcesOf(TableSchema table, IReadOnlyCollection<NodeId> damaged)
    {
        var chosen = _parts.Keys.ToDictionary(static node => node, static _ => new List<(Token After, Token End)>());
        var isLeaderBased = metadata.Keyspaces[table.Keyspace].IsLeaderBased;
        var after = Token.Minimum;
        foreach (var range in BackupPlacement.During(_moments, table.Keyspace))
        {
            var there = range.All.Select(static member => member.Id).Where(_parts.ContainsKey).Except(damaged)
                .OrderByDescending(member => (_parts[member].LastEntryAt(table, range.End), _parts[member].Description.Taken)).ToList();
            var whole = there.Where(member => IsThere(member, table, range.End)).ToList();

            // If no part has the whole range, any of them may be empty. Then merge them all, even for a leader-based keyspace.
            foreach (var member in whole.Count > 0 ? whole.Take(isLeaderBased ? 1 : int.MaxValue) : there)
            {
                var ranges = chosen[member];
                if (ranges.Count > 0 && ranges[^1].End == after)
                {
                    ranges[^1] = (ranges[^1].After, range.End);
                }
                else
                {
                    ranges.Add((after, range.End));
                }
            }

            after = range.End;
        }

        return chosen.Where(static one => one.Value.Count > 0).Select(one => new PartRanges(_parts[one.Key], one.Value));
    }

    /// <summary>Whether the backup is complete for the tokens (after, end] without the damaged parts.</summary>
    public bool Covers(TableSchema table, Token after, Token end, IReadOnlyCollection<NodeId> damaged) => !BackupCoverage
        .GapsOf(_moments, metadata, [table], (member, _, last) => !damaged.Contains(member) && IsThere(member, table, last))
        .Any(gap => gap.After < end.Value && gap.End > after.Value);

    private bool IsThere(NodeId member, TableSchema table, Token end) => _parts.TryGetValue(member, out var part) && part.IsWhole(table.Keyspace, table.Name, end);

    private string WasHalf(TableSchema table) => $"{table.Keyspace}.{table.Name} was still being restored when the backup {Backup} was taken";

    private static string WhereToFind(TableSchema table) => "Restore it, and any tables that were to follow it, from "
        + (RestoreMark.Of(table) is { } mark ? $"the backup {mark.Backup}, or from a later one that has all of it" : "another backup")
        + " (--from ADDRESS/NAME)";

    /// <summary>Whether the table was only partly restored when any node wrote its part of the backup. Nodes write their parts at different times.</summary>
    private static bool IsPartlyRestored(IReadOnlyList<BackupPart> parts, TableSchema table) => RestoreMark.IsFilling(table) || parts.Any(part => part.IsBeforeRestored(table));

    /// <summary>Whether the table is being filled to replace another. Clients still write to that other table.</summary>
    private static bool IsUnfinishedReplacement(TableSchema table) => RestoreMark.IsFilling(table) && RestoreMark.Of(table)!.Replaces is not null;

    /// <summary>Whether a name selects the table's whole keyspace. It does so in the forms <c>keyspace</c> and <c>keyspace.*</c>.</summary>
    public static bool IsKeyspaceOf(TableSchema table, string name) => IsKeyspace(table.Keyspace, name);

    private static bool IsKeyspace(string keyspace, string name) => name == keyspace || name == $"{keyspace}.*";

    /// <summary>
    /// Whether the part's metadata shows that clients could not write under the name of a table that is being restored. They could if the
    /// name belonged to an older table, or if the table was marked only by its comment.
    /// </summary>
    private static bool TookNoWrites(TableSchema table, BackupPart part) => part.Metadata.FormatLevel >= RestoreMark.TypedSince
        && (part.Metadata.Table(table.Keyspace, table.Name) is not { } then
            || (then.Id == table.Id && (then.Options.Restore is not null || RestoreMark.Of(then) is null)));

    private static List<RestoredTable> Chosen(RestoreRequest request, IReadOnlyList<BackupPart> parts, ClusterMetadata metadata)
    {
        var all = BackupCoverage.TablesOf(metadata, parts).ToList();
        var chosen = request.Tables.Count == 0 ? all.FindAll(table => !IsLeftOut(table)) : [.. request.Tables.SelectMany(Named).Distinct()];
        return request.As is null || chosen.Count == 1
            ? chosen.ConvertAll(table => new RestoredTable(table, request.As ?? table.Name, CommentOf(table)))
            : throw new BackupException("only one table can be renamed: choose it with --table");

        List<TableSchema> Named(string name)
        {
            var named = all.FindAll(table => name == $"{table.Keyspace}.{table.Name}"
                || (IsKeyspaceOf(table, name) && !IsLeftOut(table)));
            return named.Count > 0 || metadata.Keyspaces.Keys.Any(keyspace => IsKeyspace(keyspace, name)) ? named : throw Unknown(name);
        }

        BackupException Unknown(string name)
        {
            var similar = all.Select(static table => $"{table.Keyspace}.{table.Name}")
                .OrderByDescending(other => other.AsSpan().CommonPrefixLength(name)).Take(SimilarNamesMax);
            return new($"the backup has no table {name}{(all.Count == 0 ? "" : $"; the closest names are {string.Join(", ", similar)}")}");
        }

        bool IsLeftOut(TableSchema table) => IsPartlyRestored(parts, table) && (request.Incomplete || HasNoPromisedWrites(table));

        bool HasNoPromisedWrites(TableSchema table) => IsUnfinishedReplacement(table) || parts.All(part => TookNoWrites(table, part));

        string CommentOf(TableSchema table) => IsPartlyRestored(parts, table) ? $"restored in part from the backup {parts[0].Description.Backup}"
            : RestoreMark.InComment(table) is null ? table.Options.Comment
            : RestoreMark.Of(table) is null ? $"formerly {table.Options.Comment}" : "";
    }
}

/// <summary>The token ranges that are read from a part, in ascending order.</summary>
internal sealed record PartRanges(BackupPart Part, IReadOnlyList<(Token After, Token End)> Ranges)
{
    public PartRanges Within(Token after, Token end) => new(Part, [
        .. from range in Ranges
           where range.After.Value < end.Value && range.End.Value > after.Value
           select (new Token(Math.Max(range.After.Value, after.Value)), new Token(Math.Min(range.End.Value, end.Value)))]);
}

/// <param name="Schema">The table's schema in the backup.</param>
/// <param name="Name">The table's final name, once it has all rows.</param>
/// <param name="Comment">The table's final comment.</param>
internal sealed record RestoredTable(TableSchema Schema, string Name, string Comment)
{
    public string FullName => $"{Schema.Keyspace}.{Name}";

    public Resource Resource => Resource.OfTable(Schema.Keyspace, Name);
}
