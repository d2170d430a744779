using System.Globalization;
using System.Text.Json;
using Coterie.Cluster.Metadata;
using Coterie.Host.Access;
using Coterie.Host.Configuration;
using Coterie.Storage.Files;

namespace Coterie.Host.Start;

/// <summary>A node's data directory. One process at a time locks it, and it belongs permanently to one node of one cluster.</summary>
/// <remarks>
/// Invariants: while this object lives, no other process has the lock file open. <c>coterie.node</c> is written at the first start, before
/// the store, and names the data's owner; a store without it, or from another cluster, is rejected. That file only guards against
/// misconfiguration: the node's identity is in the store, and the address in the file is informational and may change at each start.
/// </remarks>
internal sealed class DataDirectory : IDisposable
{
    private const string LockName = "coterie.lock";
    private const string PidName = "coterie.pid";
    private const string OwnerName = "coterie.node";
    private const string StoreName = NodeFiles.Store;
    private const string SyncMarkName = "coterie.unsynced";
    private const string MemberName = NodeFiles.Member;
    private const string LeftName = NodeFiles.Left;
    private const string TokenName = NodeFiles.Token;
    private const string FormerName = "coterie.former";
    private const string ScrubName = "coterie.scrubbed";
    private const string AsideInfix = ".corrupt-";
    private const string SecondClusterInfix = ".second-cluster-";
    private const string OldInfix = ".old-";
    private const string LeftInfix = ".left-";
    private const string AsideTime = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>The minimum time between two replacements of a damaged store by an empty one. Damage that recurs sooner indicates a failing disk.</summary>
    public static readonly TimeSpan BetweenSetAsides = TimeSpan.FromMinutes(10);

    /// <summary>The file names that may already exist in a data directory in which no node has started yet.</summary>
    private static readonly string[] HarmlessNames =
    [
        LockName, PidName, OwnerName, DurableFile.TemporaryOf(OwnerName), "coterie.json", "coterie.log", "lost+found",
        .. Enumerable.Range(2, MachineSettings.NodesMax - 1).Select(MachineSettings.NameOf),
    ];

    private readonly string _path;
    private readonly FileStream _lock;

    private DataDirectory(string path, FileStream held)
    {
        _path = path;
        _lock = held;
    }

    /// <summary>Where the storage engine keeps its files.</summary>
    public string StorePath => Path.Combine(_path, StoreName);

    /// <summary>The file that records that the store may contain unsynced writes.</summary>
    public string SyncMarkPath => Path.Combine(_path, SyncMarkName);

    /// <summary>The file of <see cref="KnownPeers"/>.</summary>
    public string PeersPath => Path.Combine(_path, "coterie.peers");

    private string PidPath => Path.Combine(_path, PidName);

    /// <summary>Adds any reasons why the directory cannot be opened to <paramref name="problems"/>. Changes nothing.</summary>
    public static void Check(StartTargets targets, List<string> problems)
    {
        if (targets.DataDirectory is not { } path || !Directory.Exists(path))
        {
            return;
        }

        try
        {
            if (File.Exists(Path.Combine(path, LockName)))
            {
                Lock(path).Dispose();
            }

            if (OwnerProblem(path, targets.ClusterName) is { } problem)
            {
                problems.Add(problem);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add(Describe(path, e));
        }
    }

    /// <summary>Opens and locks the directory, or adds the reason to <paramref name="problems"/> and returns null.</summary>
    /// <exception cref="IOException">The disk is full. Unlike a configuration problem, this may be temporary.</exception>
    public static DataDirectory? TryOpen(HostOptions options, List<string> problems)
    {
        var path = options.DataDirectory;
        FileStream? held = null;
        try
        {
            PrivateFile.CreateDirectory(path);
            held = Lock(path);
            if ((OwnerProblem(path, options.ClusterName) ?? DepartureProblem(path, options.RejoinToken)) is not { } problem)
            {
                PrivateFile.Close(path);
                var owner = new Owner(options.ClusterName, options.PeerAddress.ToString());
                WriteIfChanged(Path.Combine(path, OwnerName), JsonSerializer.SerializeToUtf8Bytes(owner, DataDirectoryJson.Default.Owner));
                return new DataDirectory(path, held);
            }

            problems.Add(problem);
        }
        catch (IOException e) when (IsOutOfSpace(e))
        {
            held?.Dispose();
            throw;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add(Describe(path, e));
        }

        held?.Dispose();
        return null;
    }

    /// <summary>ENOSPC, or Linux's EDQUOT.</summary>
    public static bool IsOutOfSpace(IOException e) => e.HResult is 28 or 122;

    /// <summary>True if a node with this directory has ever been a cluster member, even if its store is gone.</summary>
    public bool HasBeenMember => File.Exists(Path.Combine(_path, MemberName)) || HasSetAside(AsideInfix) || HasSetAside(OldInfix);

    /// <summary>Records that this node is a member of the cluster. The record is kept outside the store, so that it survives the store's loss.</summary>
    /// <exception cref="IOException">The file could not be written.</exception>
    public void NoteMember(string clusterId) => WriteIfChanged(Path.Combine(_path, MemberName), System.Text.Encoding.UTF8.GetBytes(clusterId + "\n"));

    /// <summary>Tells the machine's other nodes that this store is a member's. A full disk must not keep the node from starting.</summary>
    public void NoteJoined()
    {
        try
        {
            WriteIfChanged(NodeFiles.JoinedPath(_path), []);
        }
        catch (IOException e) when (IsOutOfSpace(e))
        {
            // It is recorded at the next start.
        }
    }

    /// <summary>The member whose store was held out of service here; null if there is none, or the record is damaged.</summary>
    public NodeId? FormerMember => Path.Combine(_path, FormerName) is var path && File.Exists(path)
        && Guid.TryParse(File.ReadAllText(path), out var id) ? new NodeId(id) : null;

    /// <summary>Records the member's id outside the store, so that an empty store resumes it even at a new address.</summary>
    public void NoteFormerMember(NodeId member)
    {
        try
        {
            WriteIfChanged(Path.Combine(_path, FormerName), System.Text.Encoding.UTF8.GetBytes($"{member.Value}\n"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without the record, an empty store is still recognized by its name or its address.
        }
    }

    /// <summary>Records that this node is a member with a store that is in service.</summary>
    public void NoteConfirmed(string token)
    {
        File.Delete(Path.Combine(_path, FormerName));
        NoteToken(token);
    }

    /// <summary>Records that this node left its cluster, so that it never serves again, even if no member is reachable.</summary>
    public void NoteLeft() => File.WriteAllBytes(Path.Combine(_path, LeftName), []);

    /// <summary>Records the <c>RejoinToken</c> with which this node is a member. A full disk must not keep it from starting.</summary>
    public void NoteToken(string token)
    {
        try
        {
            if (token.Length > 0)
            {
                WriteIfChanged(Path.Combine(_path, TokenName), System.Text.Encoding.UTF8.GetBytes(token));
            }
        }
        catch (IOException e) when (IsOutOfSpace(e))
        {
            // The token is recorded again when the node leaves.
        }
    }

    /// <summary>Whether the cluster has confirmed that this node left, and the token has changed since it last ran as a member.</summary>
    public bool MayRejoin(string token) => NodeFiles.HasLeft(_path) && NodeFiles.IsNewToken(_path, token);

    /// <summary>Moves aside the store of a node that has left, so that it can join as a new member. Returns the new path.</summary>
    /// <exception cref="IOException">The store cannot be moved.</exception>
    public string SetLeftStoreAside(DateTimeOffset now)
    {
        // A crash may have interrupted an earlier attempt.
        PrivateFile.CreateDirectory(StorePath);
        var aside = SetStoreAside(LeftInfix, now);
        File.Delete(Path.Combine(_path, LeftName));

        // If the record came back after a power cut, the new member's store would be set aside too.
        DurableFile.Sync(_path);
        return aside;
    }

    /// <summary>Writes a file only if its content differs, so that a node can restart on a full disk.</summary>
    private static void WriteIfChanged(string path, byte[] content)
    {
        if (!File.Exists(path) || !File.ReadAllBytes(path).AsSpan().SequenceEqual(content))
        {
            DurableFile.Write(path, content);
        }
    }

    public void WritePid() => File.WriteAllText(PidPath, Environment.ProcessId.ToString(CultureInfo.InvariantCulture) + "\n");

    /// <summary>Returns when the store was last scrubbed. If it never was, records and returns the current time.</summary>
    public DateTimeOffset LastScrub(DateTimeOffset now)
    {
        var path = Path.Combine(_path, ScrubName);
        if (!File.Exists(path))
        {
            NoteScrub(now);
        }

        return File.GetLastWriteTimeUtc(path);
    }

    public void NoteScrub(DateTimeOffset now)
    {
        var path = Path.Combine(_path, ScrubName);
        File.WriteAllBytes(path, []);
        File.SetLastWriteTimeUtc(path, now.UtcDateTime);
    }

    /// <summary>
    /// Moves the closed store aside and creates an empty one, both durably: if the old store reappeared after a crash, the node would
    /// resume from it as if nothing had been written since. Returns the new path, or null if another store was set aside too recently.
    /// </summary>
    /// <exception cref="IOException">The store cannot be moved.</exception>
    public string? TrySetStoreAside(DateTimeOffset now) =>
        Directory.EnumerateDirectories(_path, StoreName + AsideInfix + "*").Any(before => IsRecent(before, now)) ? null : SetStoreAside(AsideInfix, now);

    /// <summary>Moves aside the store of a cluster that this node bootstrapped by mistake. Returns the new path.</summary>
    /// <exception cref="IOException">The store cannot be moved.</exception>
    public string SetSecondClusterAside(DateTimeOffset now) => SetStoreAside(SecondClusterInfix, now);

    /// <summary>Moves aside a store that is an earlier copy. Returns the new path.</summary>
    /// <exception cref="IOException">The store cannot be moved.</exception>
    public string SetOldStoreAside(DateTimeOffset now) => SetStoreAside(OldInfix, now);

    public void Dispose()
    {
        File.Delete(PidPath);
        _lock.Dispose();
    }

    private bool HasSetAside(string infix) => Directory.EnumerateDirectories(_path, StoreName + infix + "*").Any();

    private string SetStoreAside(string infix, DateTimeOffset now)
    {
        var aside = StorePath + infix + now.UtcDateTime.ToString(AsideTime, CultureInfo.InvariantCulture);
        Directory.Move(StorePath, aside);
        PrivateFile.CreateDirectory(StorePath);
        DurableFile.Sync(_path);
        return aside;
    }

    // A time slightly in the future also counts as recent, because the clock may have been wrong then, or may be wrong now.
    private static bool IsRecent(string aside, DateTimeOffset now)
    {
        var time = aside[(aside.LastIndexOf(AsideInfix, StringComparison.Ordinal) + AsideInfix.Length)..];
        return DateTimeOffset.TryParseExact(time, AsideTime, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var then)
            && (now - then).Duration() < BetweenSetAsides;
    }

    private static FileStream Lock(string path) => new(Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    private static string Describe(string path, Exception error)
    {
        const int WouldBlock = 11;
        var pidFile = Path.Combine(path, PidName);
        return error is IOException && (error.HResult == WouldBlock || error.Message.Contains("being used by another process", StringComparison.Ordinal))
            ? $"{path}: in use by another process{(File.Exists(pidFile) ? $" ({File.ReadAllText(pidFile).Trim()})" : "")}"
            : $"{path}: {error.Message}";
    }

    private static string? OwnerProblem(string path, string? clusterName)
    {
        var ownerPath = Path.Combine(path, OwnerName);
        if (!File.Exists(ownerPath))
        {
            var foreign = Directory.EnumerateFileSystemEntries(path).Select(Path.GetFileName).Order(StringComparer.Ordinal)
                .FirstOrDefault(name => !HarmlessNames.Contains(name));
            return foreign is null ? null : $"{path}: holds '{foreign}' but is not the data directory of a node; give it an empty one";
        }

        var found = ReadOwner(ownerPath);
        return found switch
        {
            null => $"{ownerPath}: is damaged",
            _ when clusterName is not null && found.ClusterName != clusterName =>
                $"{path}: holds data of the cluster '{found.ClusterName}'; this configuration is for '{clusterName}'",
            _ => null,
        };
    }

    private static string? DepartureProblem(string path, string token) =>
        NodeFiles.StaysOut(path, token) ? $"{path}: {new LeftClusterException().Message}" : null;

    private static Owner? ReadOwner(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), DataDirectoryJson.Default.Owner);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    internal sealed record Owner(string ClusterName, string PeerAddress);
}

[System.Text.Json.Serialization.JsonSerializable(typeof(DataDirectory.Owner))]
internal sealed partial class DataDirectoryJson : System.Text.Json.Serialization.JsonSerializerContext;
