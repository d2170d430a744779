using System.Globalization;
using System.Text.RegularExpressions;

namespace Coterie.Backups.Catalog;

/// <summary>The keys of backups in an object store. A "part" is one node's copy of its store. See docs/formats.md.</summary>
internal static partial class BackupLayout
{
    /// <summary>Holds the id of the only cluster that may write here.</summary>
    public const string Owner = ".cluster";

    /// <summary>
    /// Holds the name of the first backup that a clone of the owner was seen to write. Nothing is purged while it exists.
    /// </summary>
    public const string Conflict = ".conflict";

    /// <summary>Has an empty object for each backup that no longer restores, because it is damaged or partly deleted.</summary>
    public const string Unusable = ".unusable";

    /// <summary>Holds a <see cref="VerifiedPass"/>.</summary>
    public const string Verified = ".verified";

    /// <summary>Has a folder for each node, with the table files that the node's parts in a bucket share.</summary>
    public const string Pools = ".files";

    /// <summary>After a <see cref="Pooled"/> key, also in a directory: an empty object that keeps a damaged file from reuse.</summary>
    public const string Damaged = ".damaged";

    public const string TableFile = ".sst";

    public static string Manifest(string backup) => $"{backup}/manifest.json";

    /// <summary>The key has the sequence number too, because a deleted backup's name can be used again.</summary>
    public static string UnusableMark(BackupManifest backup) =>
        string.Create(CultureInfo.InvariantCulture, $"{Unusable}/{backup.Folder}-{backup.Sequence}");

    public static string FolderOfMark(string mark) => mark[(Unusable.Length + 1)..Math.Max(Unusable.Length + 1, mark.LastIndexOf('-'))];

    public static string Locks(string backup) => $"{backup}/.locks";

    public static string Part(string backup, string node) => $"{backup}/{node}";

    public static string Description(string part) => $"{part}/backup.json";

    public static string Metadata(string part) => $"{part}/metadata";

    public static string Store(string part) => $"{part}/store";

    public static string Pool(string node) => $"{Pools}/{node}";

    public static string Pooled(string node, PartFile file) => $"{Pool(node)}/{file.Id}-{file.Sha256}{TableFile}";

    /// <summary>Matches the names that CreateBackup gives.</summary>
    [GeneratedRegex(@"^0\d{13}-[0-9a-f]{8}$")]
    public static partial Regex TableBackupName { get; }

    /// <summary>Matches the names of parts, including those that versions before 0.11.0 hid while they wrote or deleted them.</summary>
    [GeneratedRegex(@"^([0-9a-f-]{36}|\.[0-9a-f-]{36}\.(coming|going))$")]
    public static partial Regex PartName { get; }

    /// <summary>Matches the keys of a part's objects. Nothing else in a backup's folder is ever deleted.</summary>
    [GeneratedRegex(@"^[^/]+/[^/]+/(backup\.json|metadata|store/(\d+\.(sst|log)|CURRENT|(MANIFEST|OPTIONS)-\d+))(\.new)?$")]
    public static partial Regex PartObject { get; }

    /// <summary>Matches keys that show a folder to be the remains of a backup, and not another program's.</summary>
    [GeneratedRegex(@"/(store/(\d+\.(sst|log)|CURRENT|(MANIFEST|OPTIONS)-\d+)|\.locks/(reading|deleting)-[0-9a-f]{32})$")]
    public static partial Regex Distinctive { get; }

    [GeneratedRegex(@"/(?<id>[0-9a-f]{32})-(?<sha256>[0-9a-f]{64})\.sst$")]
    public static partial Regex PooledObject { get; }
}
