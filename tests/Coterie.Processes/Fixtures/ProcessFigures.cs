using System.Globalization;

namespace Coterie.Processes.Fixtures;

/// <summary>Process statistics from /proc.</summary>
internal static class ProcessFigures
{
    /// <summary>Resident anonymous memory in bytes, which excludes mapped files.</summary>
    public static long Memory(int process) => StatusBytes(process, "RssAnon:");

    /// <summary>Resident memory in bytes, including mapped files.</summary>
    public static long ResidentMemory(int process) => StatusBytes(process, "VmRSS:");

    /// <summary>Bytes the process has read from disk, except on the threads whose names begin with this one.</summary>
    public static long BytesReadExcept(int process, string name) =>
        Io($"/proc/{process}", "read_bytes:") - IoOfThreads(process, name, "read_bytes:");

    /// <summary>Bytes the process has caused to be written to disk.</summary>
    public static long BytesWritten(int process) => Io($"/proc/{process}", "write_bytes:");

    public static double CpuSeconds(int process)
    {
        var fields = File.ReadAllText($"/proc/{process}/stat").Split(") ")[1].Split(' ');
        return (double.Parse(fields[11], CultureInfo.InvariantCulture) + double.Parse(fields[12], CultureInfo.InvariantCulture)) / 100;
    }

    /// <summary>The CPU seconds that the threads with this name have used.</summary>
    public static double CpuSecondsOf(int process, string name) =>
        Threads(process).Values.Where(thread => thread.Name == name).Sum(static thread => thread.Seconds);

    /// <summary>The name and the CPU seconds of each thread, by its directory.</summary>
    public static Dictionary<string, (string Name, double Seconds)> Threads(int process) => PerThread(process, static thread => (
        File.ReadAllText($"{thread}/comm").TrimEnd(),
        long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e9));

    /// <summary>The read system calls of the threads whose names begin with this one.</summary>
    public static long ReadCallsOf(int process, string name) => IoOfThreads(process, name, "syscr:");

    /// <summary>Context switches per thread, voluntary and involuntary.</summary>
    public static Dictionary<string, long> Switches(int process) => PerThread(process, static thread => File.ReadLines($"{thread}/status")
        .Where(static line => line.Contains("ctxt_switches:", StringComparison.Ordinal))
        .Sum(static line => long.Parse(line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..], CultureInfo.InvariantCulture)));

    public static int OpenFiles(int process) => Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Count();

    /// <summary>Reads one figure from the directory of each thread, and returns the figures by directory.</summary>
    private static Dictionary<string, T> PerThread<T>(int process, Func<string, T> read)
    {
        var figures = new Dictionary<string, T>();
        foreach (var thread in Directory.EnumerateDirectories($"/proc/{process}/task"))
        {
            try
            {
                figures[thread] = read(thread);
            }
            catch (IOException)
            {
                // The thread has exited.
            }
        }

        return figures;
    }

    private static long StatusBytes(int process, string name)
    {
        var line = File.ReadLines($"/proc/{process}/status").First(line => line.StartsWith(name, StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) * 1024;
    }

    private static long IoOfThreads(int process, string name, string figure) => PerThread(process, thread =>
        File.ReadAllText($"{thread}/comm").StartsWith(name, StringComparison.Ordinal) ? Io(thread, figure) : 0).Values.Sum();

    private static long Io(string directory, string name) => long.Parse(
        File.ReadLines($"{directory}/io").First(line => line.StartsWith(name, StringComparison.Ordinal)).Split(' ')[1], CultureInfo.InvariantCulture);
}
