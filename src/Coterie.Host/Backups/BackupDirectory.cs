using Coterie.Host.Start;
using Coterie.Storage.Files;

namespace Coterie.Host.Backups;

/// <summary>The directory that stores backups. <c>NAME/NODE</c> holds one node's "part" of a backup: a copy of that node's store. Nodes may share the
/// directory, and each touches only the paths with its own id.</summary>
/// <remarks>Invariant: a visible part is complete. A part is hidden while it is built or deleted; the next backup removes hidden leftovers.</remarks>
/// <param name="root">The root directory. It must exist, so that an unmounted disk is not mistaken for an empty one.</param>
/// <param name="node">The id of the node that writes the parts.</param>
internal sealed class BackupDirectory(string root, string node)
{
    private const string Coming = ".coming";
    private const string Going = ".going";

    /// <summary>Returns why the named backup cannot be written here, or null if it can.</summary>
    public string? Problem(string name) =>
        !Path.IsPathFullyQualified(root) ? $"{root} is not the full path of a directory"
        : !Directory.Exists(root) ? $"there is no directory {root} on this node's machine"
        : Directory.Exists(PathOf(name)) ? $"backup {name} already exists in {root}"
        : null;

    /// <summary>Returns the path of this node's part of its latest backup, whose files the next backup can reuse, or null if there is none.</summary>
    public string? Latest() => Parts().Select(static part => part.Path).FirstOrDefault();

    /// <summary>Removes leftovers of interrupted backups, and creates a hidden directory for this node's part of the named backup.</summary>
    /// <returns>The directory in which to build the part.</returns>
    public string Begin(string name)
    {
        foreach (var backup in Directory.EnumerateDirectories(root))
        {
            foreach (var hidden in (string[])[Path.Combine(backup, Hidden(Coming)), Path.Combine(backup, Hidden(Going))])
            {
                LinkedDirectory.Delete(hidden);
            }
        }

        var path = Path.Combine(root, name, Hidden(Coming));
        Directory.CreateDirectory(Path.Combine(root, name));
        DataDirectory.Make(path);
        return path;
    }

    /// <summary>Durably renames this node's completed part of the backup from its hidden name to its final name.</summary>
    public void Finish(string name)
    {
        var backup = Path.Combine(root, name);
        DurableFile.Sync(Path.Combine(backup, Hidden(Coming)));
        Directory.Move(Path.Combine(backup, Hidden(Coming)), PathOf(name));
        DurableFile.Sync(backup);
        DurableFile.Sync(root);
    }

    /// <summary>Deletes the files of this node's unfinished part of the backup.</summary>
    public void Abandon(string name)
    {
        LinkedDirectory.Delete(Path.Combine(root, name, Hidden(Coming)));
        RemoveIfEmpty(Path.Combine(root, name));
    }

    /// <summary>Deletes this node's parts of older backups.</summary>
    /// <param name="keep">The number of most recent backups to keep.</param>
    public void Keep(int keep)
    {
        foreach (var (path, _) in Parts().Skip(keep).ToList())
        {
            var backup = Path.GetDirectoryName(path)!;
            var going = Path.Combine(backup, Hidden(Going));
            Directory.Move(path, going);
            DurableFile.Sync(backup);
            LinkedDirectory.Delete(going);
            RemoveIfEmpty(backup);
        }
    }

    /// <summary>Reads the parts of the backup at this path or, if the path holds several backups, of the latest.</summary>
    /// <param name="name">The name of the backup to select among several, or null for any.</param>
    /// <exception cref="BackupException">There is no backup, or it is damaged.</exception>
    public static List<BackupPart> Read(string path, string? name = null)
    {
        if (!Directory.Exists(path))
        {
            throw new BackupException($"there is no directory {path} on this node's machine");
        }

        try
        {
            var parts = PartsIn(path).ToList();
            if (parts.Count == 0)
            {
                parts = Directory.EnumerateDirectories(path).Select(static backup => PartsIn(backup).ToList())
                    .Where(found => found.Count > 0 && (name is null || BackupPart.DescriptionOf(found[0]).Backup == name))
                    .MaxBy(static found => BackupPart.DescriptionOf(found[0]).Taken) ?? throw new BackupException($"there is no backup in {path}");
            }

            return parts.ConvertAll(BackupPart.Read);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new BackupException($"{path} cannot be read: {exception.Message}");
        }
    }

    private static IEnumerable<string> PartsIn(string backup) => Directory.EnumerateDirectories(backup)
        .Where(static part => Path.GetFileName(part)[0] != '.' && File.Exists(Path.Combine(part, BackupPart.DescriptionName)))
        .Order(StringComparer.Ordinal);

    /// <summary>Lists this node's part of each backup, newest first.</summary>
    private IEnumerable<(string Path, DateTimeOffset Taken)> Parts() => Directory.EnumerateDirectories(root)
        .Select(backup => Path.Combine(backup, node))
        .Where(static part => File.Exists(Path.Combine(part, BackupPart.DescriptionName)))
        .Select(static part => (part, TakenAt(part)))
        .OrderByDescending(static part => part.Item2);

    /// <summary>Returns when a node's part of a backup was taken. A damaged part counts as oldest, so it is deleted first and never reused.</summary>
    private static DateTimeOffset TakenAt(string part)
    {
        try
        {
            return BackupPart.DescriptionOf(part).Taken;
        }
        catch (BackupException)
        {
            return DateTimeOffset.MinValue;
        }
    }

    private string PathOf(string name) => Path.Combine(root, name, node);

    private string Hidden(string suffix) => $".{node}{suffix}";

    private static void RemoveIfEmpty(string backup)
    {
        try
        {
            Directory.Delete(backup);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The directory still holds other nodes' parts of the backup, or another node has just removed it, or another account owns it.
        }
    }
}
