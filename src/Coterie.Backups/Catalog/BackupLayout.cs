using System.Globalization;
using System.Text.RegularExpressions;

namespace Coterie.Backups.Catalog;

/// <summary>The keys of backups in an object store. A "part" is one node's copy of its store. See docs/formats.md.</summary>
internal static partial class BackupLayout
{
    /// <summary>The key of the object that holds the id of the only cluster that may write to this store.</summary>
    public const string Owner = ".cluster";

    /// <summary>
    /// The key of the object that records that a clone of the owning cluster has written here. It holds the name of the first such backup
    /// that was seen. Nothing is purged while it exists.
    /// </summary>
    public const string Conflict = ".conflict";

    /// <summary>
    /// The folder with an empty object for each backup that can no longer be restored, because it is damaged or partly deleted.
    /// </summary>
    public const string Unusable = ".unusable";

    /// <summary>The key of the object that holds the last <see cref="VerifiedPass"/>.</summary>
    public const string Verified = ".verified";

    /// <summary>
    /// The folder of the pools. A pool is one node's subfolder, with the table files that the node's parts in a bucket share.
    /// </summary>
    public const string Pools = ".files";

    /// <summary>
    /// The suffix that turns a <see cref="Pooled"/> key into the key of a damage mark: an empty object that keeps later backups from
    /// reusing the file. Stores in directories use these marks too.
    /// </summary>
    public const string Damaged = ".damaged";

    public const string TableFile = ".sst";

    public static string Manifest(string backup) => $"{backup}/manifest.json";

    /// <summary>
    /// Returns the key of the object that marks a backup as unusable. It includes the sequence number, because a deleted backup's name can
    /// be used again.
    /// </summary>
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
