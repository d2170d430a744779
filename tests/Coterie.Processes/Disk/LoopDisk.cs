using System.Diagnostics;
using System.Runtime.InteropServices;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Disk;

/// <summary>
/// A node's data directory on an ext4 file system in a file, whose power can be cut. It is mounted in a namespace that only the node sees,
/// and so is unmounted when the node exits.
/// </summary>
internal sealed class LoopDisk(NodeConfiguration node)
{
    private const string Format = "truncate -s 2G \"$1\" && mkfs.ext4 -q \"$1\"";
    private const string Mount = "mount -o loop \"$1\" \"$2\" && shift 2 && exec \"$@\"";

    // linux/ext4.h: EXT4_IOC_SHUTDOWN, and its flag for writing neither the journal nor the cache.
    private const uint Shutdown = 0x8004_587D;
    private const uint WithoutFlush = 2;

    private string Image => node.DataDirectory + ".image";

    /// <summary>Makes the file system. Returns false if this user or this machine cannot make or mount one.</summary>
    public bool TryFormat()
    {
        Directory.CreateDirectory(node.DataDirectory);
        using var attempt = Process.Start(CoterieCommand.StartInfo(
            "unshare", ["--mount", "--", "/bin/sh", "-c", $"{Format} && {Mount}", "sh", Image, node.DataDirectory, "true"]))!;
        attempt.WaitForExit();
        return attempt.ExitCode == 0;
    }

    /// <summary>Mounts the file system, which replays its journal, and starts the node on it.</summary>
    public async Task<CoterieProcess> StartAsync()
    {
        // A mount would share the earlier one's device, and with it the stopped file system.
        await Until.TrueAsync($"{Image} is unmounted", () => !Directory.EnumerateDirectories("/sys/block", "loop*").Any(HoldsImage));
        return new CoterieProcess(CoterieCommand.StartInfo("unshare",
        [
            "--mount", "--", "/bin/sh", "-c", Mount, "sh", Image, node.DataDirectory,
            CoterieCommand.Path, "start", "--exit-with-parent", "--config", node.Write(),
        ]));
    }

    /// <summary>The data directory's path from outside the namespace.</summary>
    public string SeenThrough(CoterieProcess process) => $"/proc/{process.Id}/root{node.DataDirectory}";

    /// <summary>Stops the file system at once. Whatever the kernel has not written yet is lost.</summary>
    public void CutPower(CoterieProcess process)
    {
        using var file = File.OpenHandle(Path.Combine(SeenThrough(process), "coterie.node"));
        var descriptor = (int)file.DangerousGetHandle();

        // The call stops whichever file system the descriptor is on, so it must be shown to be this one.
        var mount = File.ReadLines($"/proc/self/fdinfo/{descriptor}").Select(static line => line.Split('\t'))
            .Single(static fields => fields[0] == "mnt_id:")[1];
        var device = File.ReadLines($"/proc/{process.Id}/mountinfo").Select(static line => line.Split(' '))
            .Single(fields => fields[0] == mount)[2];
        Assert.True(HoldsImage($"/sys/dev/block/{device}"), $"{node.DataDirectory} is not on {Image}");

        Assert.Equal(0, Control(descriptor, Shutdown, WithoutFlush));
    }

    private bool HoldsImage(string device)
    {
        try
        {
            return File.ReadAllText(Path.Combine(device, "loop", "backing_file")).TrimEnd('\n') == Image;
        }
        catch (IOException)
        {
            // It is no loop device, or not in use.
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "ioctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(int descriptor, nuint request, in uint flags);
}
