using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Linux control groups that limit the memory of each node, with its page cache. Creating them needs root.</summary>
internal sealed class MemoryGroups : IDisposable
{
    private const string Root = "/sys/fs/cgroup";

    private readonly TemporaryDirectory _directory = new();
    private readonly string _prefix;

    public MemoryGroups(long bytes)
    {
        var isVersion1 = Directory.Exists($"{Root}/memory");
        _prefix = $"{(isVersion1 ? $"{Root}/memory" : Root)}/coterie-bench-{Environment.ProcessId}-";
        Program = _directory["coterie"];

        // The fourth argument is the node's configuration file, so a restarted node gets its group again.
        File.WriteAllText(Program, $"""
            #!/bin/sh
            set -e
            group='{_prefix}'"$(echo "$4" | cksum | cut -d ' ' -f 1)"
            mkdir -p "$group"
            echo {bytes} >"$group/{(isVersion1 ? "memory.limit_in_bytes" : "memory.max")}"
            echo $$ >"$group/cgroup.procs"
            exec '{CoterieCommand.Path}' "$@"

            """);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    /// <summary>A command that starts a node of this build in a group of its own.</summary>
    public string Program { get; }

    /// <summary>Removes the groups. Their nodes must have ended.</summary>
    public void Dispose()
    {
        Array.ForEach(Directory.GetDirectories(Path.GetDirectoryName(_prefix)!, $"{Path.GetFileName(_prefix)}*"), Directory.Delete);
        _directory.Dispose();
    }
}
