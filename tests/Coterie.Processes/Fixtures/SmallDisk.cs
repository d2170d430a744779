using System.Globalization;

namespace Coterie.Processes.Fixtures;

/// <summary>
/// A node whose data directory is a small file system, or a large one with a small quota, mounted in a namespace that only the node sees.
/// The first time the node exits, it is restarted on the same file system.
/// </summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private const string Node = " && shift 2 && { \"$@\"; \"$@\"; }";
    private const string Small = "mount -t tmpfs -o size=\"$1\" coterie \"$2\"" + Node;

    // Mounts a btrfs file system with a quota. The free space that it reports does not reflect the quota.
    private const string Quota = """
        truncate -s 1G "$2.image" && mkfs.btrfs -q "$2.image" && mount -o loop "$2.image" "$2" && btrfs quota enable "$2" && btrfs qgroup limit "$1" "$2"
        """ + Node;

    // Prefer a user namespace, which most systems allow; otherwise this process must be root.
    private static readonly string[][] Ways = [["--user", "--map-root-user", "--mount"], ["--mount"]];

    private static readonly Lazy<string[]?> SmallWay = new(() => FindWay(Small, "1m"));
    private static readonly Lazy<string[]?> QuotaWay = new(() => FindWay(Quota, "64m"));

    private readonly string _path;

    private SmallDisk(CoterieProcess process, string path)
    {
        Process = process;
        _path = path;
    }

    /// <summary>The shell that runs the node and carries its output.</summary>
    public CoterieProcess Process { get; }

    public int NodeProcessId => int.Parse(File.ReadAllText(Outside("coterie.pid")), CultureInfo.InvariantCulture);

    private string Ballast => Outside("ballast");

    /// <param name="byQuota">Whether the size is limited by a quota.</param>
    public static bool IsAvailable(bool byQuota = false) => WayTo(byQuota) is not null;

    public static SmallDisk Start(NodeConfiguration node, int megabytes, bool byQuota = false)
    {
        Directory.CreateDirectory(node.DataDirectory);
        var start = CoterieCommand.StartInfo("unshare",
        [
            .. WayTo(byQuota)!, "--", "/bin/sh", "-c", byQuota ? Quota : Small, "sh", $"{megabytes}m", node.DataDirectory,
            CoterieCommand.Path, "start", "--exit-with-parent", "--config", node.Write(),
        ]);
        return new SmallDisk(new CoterieProcess(start), node.DataDirectory);
    }

    /// <summary>Fills the remaining space.</summary>
    public void Fill()
    {
        var block = new byte[4096];
        using var ballast = new FileStream(Ballast, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            while (true)
            {
                ballast.Write(block);
            }
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    public void FreeSpace() => File.Delete(Ballast);

    public ValueTask DisposeAsync() => Process.DisposeAsync();

    private static string[]? WayTo(bool byQuota) => (byQuota ? QuotaWay : SmallWay).Value;

    private static string[]? FindWay(string script, string size) => Array.Find(Ways, way =>
    {
        using var directory = new TemporaryDirectory();
        using var attempt = System.Diagnostics.Process.Start(CoterieCommand.StartInfo(
            "unshare", [.. way, "--", "/bin/sh", "-c", script, "sh", size, Directory.CreateDirectory(Path.Combine(directory.Path, "disk")).FullName, "true"]))!;
        attempt.WaitForExit();
        return attempt.ExitCode == 0;
    });

    /// <summary>The file's path from outside the mount namespace.</summary>
    private string Outside(string name) => $"/proc/{Process.Id}/root{_path}/{name}";
}
