using Coterie.Host.Start;
using Coterie.Storage.Files;

namespace Coterie.Host.Backups;

/// <summary>
/// Where backups are: <c>NAME/NODE</c> is a node's part of one. Nodes may share it, and each touches only what bears its id.
/// </summary>
/// <remarks>Invariant: what stands under its name is whole. It is made, and taken apart, under a hidden name, and the next backup removes what a crash has left.</remarks>
/// <param name="root">Must exist: a disk that is not mounted shall not be taken for an empty one.</param>
/// <param name="node">The id of the node that writes; of who only reads, nothing.</param>
internal sealed class BackupDirectory(string root, string node)
{
    private const string Coming = ".coming";
    private const string Going = ".going";

    /// <summary>Why nothing can be written there; null: nothing is in the way.</summary>
    public string? Problem(string name) =>
        !Path.IsPathFullyQualified(root) ? $"{root} is not the full path of a directory"
        : !Directory.Exists(root) ? $"there is no directory {root} on this node's machine"
        : Directory.Exists(PathOf(name)) ? $"backup {name} already exists in {root}"
        : null;

    /// <summary>The node's last part, from whose files the next one need not differ; null: there is none.</summary>
    public string? Latest() => Parts().Select(static part => part.Path).FirstOrDefault();

    /// <summary>Removes what was broken off, and makes room for a new part.</summary>
    /// <returns>Where it is to be made.</returns>
    public string Begin(string name)
    {
        foreach (var backup in Directory.EnumerateDirectories(root))
        {
            foreach (var hidden in (string[])[Path.Combine(backup, Hidden(Coming)), Path.Combine(backup, Hidden(Going))])
            {
                Remove(hidden);
            }
        }

        var path = Path.Combine(root, name, Hidden(Coming));
        Directory.CreateDirectory(Path.Combine(root, name));
        DataDirectory.Make(path);
        return path;
    }

    /// <summary>The part is whole: it gets its name, durably.</summary>
    public void Finish(string name)
    {
        var backup = Path.Combine(root, name);
        DurableFile.Sync(Path.Combine(backup, Hidden(Coming)));
        Directory.Move(Path.Combine(backup, Hidden(Coming)), PathOf(name));
        DurableFile.Sync(backup);
        DurableFile.Sync(root);
    }

    /// <summary>There will be no such part.</summary>
    public void GiveUp(string name)
    {
        Remove(Path.Combine(root, name, Hidden(Coming)));
        RemoveIfEmpty(Path.Combine(root, name));
    }

    /// <summary>Removes the node's older parts.</summary>
    /// <param name="keep">So many of the latest stay.</param>
    public void Keep(int keep)
    {
        foreach (var (path, _) in Parts().Skip(keep).ToList())
        {
            var backup = Path.GetDirectoryName(path)!;
            var going = Path.Combine(backup, Hidden(Going));
            Directory.Move(path, going);
            DurableFile.Sync(backup);
            Remove(going);
            RemoveIfEmpty(backup);
        }
    }

    /// <summary>The parts of the backup in this directory, or of the latest one in it.</summary>
    /// <param name="name">Of the one that is meant among several; null: any.</param>
    /// <exception cref="BackupException">There is none, or it is damaged.</exception>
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

    /// <summary>This node's, the latest first.</summary>
    private IEnumerable<(string Path, DateTimeOffset Taken)> Parts() => Directory.EnumerateDirectories(root)
        .Select(backup => Path.Combine(backup, node))
        .Where(static part => File.Exists(Path.Combine(part, BackupPart.DescriptionName)))
        .Select(static part => (part, TakenAt(part)))
        .OrderByDescending(static part => part.Item2);

    /// <summary>What is damaged is the oldest: nothing is linked to it, and it goes first.</summary>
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

    private static void Remove(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    private static void RemoveIfEmpty(string backup)
    {
        try
        {
            Directory.Delete(backup);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Other nodes have parts there, or have just removed it, or it is theirs to remove.
        }
    }
}
