using System.Globalization;

namespace Coterie.Processes.Fixtures;

/// <summary>Process statistics from /proc.</summary>
internal static class ProcessFigures
{
    /// <summary>Resident anonymous memory in bytes, which excludes mapped files.</summary>
    public static long Memory(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024;
    }

    /// <summary>Bytes the process has read from disk.</summary>
    public static long BytesRead(int process) => Io(process, "read_bytes:");

    /// <summary>Bytes the process has caused to be written to disk.</summary>
    public static long BytesWritten(int process) => Io(process, "write_bytes:");

    public static double CpuSeconds(int process)
    {
        var fields = File.ReadAllText($"/proc/{process}/stat").Split(") ")[1].Split(' ');
        return (double.Parse(fields[11], CultureInfo.InvariantCulture) + double.Parse(fields[12], CultureInfo.InvariantCulture)) / 100;
    }

    /// <summary>The CPU seconds that the threads with this name have used.</summary>
    public static double CpuSecondsOf(int process, string thread) => Directory.EnumerateDirectories($"/proc/{process}/task").Sum(task =>
    {
        try
        {
            return File.ReadAllText($"{task}/comm").TrimEnd() == thread
                ? double.Parse(File.ReadAllText($"{task}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e9
                : 0;
        }
        catch (IOException)
        {
            // The thread has exited.
            return 0;
        }
    });

    /// <summary>Context switches per thread, voluntary and involuntary.</summary>
    public static Dictionary<string, long> Switches(int process)
    {
        var switches = new Dictionary<string, long>();
        foreach (var thread in Directory.EnumerateDirectories($"/proc/{process}/task"))
        {
            try
            {
                switches[thread] = File.ReadLines($"{thread}/status")
                    .Where(static line => line.Contains("ctxt_switches:", StringComparison.Ordinal))
                    .Sum(static line => long.Parse(line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..], CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                // The thread has exited.
            }
        }

        return switches;
    }

    public static int OpenFiles(int process) => Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Count();

    private static long Io(int process, string name) => long.Parse(
        File.ReadLines($"/proc/{process}/io").First(line => line.StartsWith(name, StringComparison.Ordinal)).Split(' ')[1], CultureInfo.InvariantCulture);
}
