using System.Diagnostics;
using System.Globalization;

namespace Coterie.Guards;

internal enum Ending
{
    Passed,
    Failed,
    Hung,
}

/// <param name="Seconds">The CPU time that the run took.</param>
/// <param name="Branches">The branches that conditions chose, in ascending order.</param>
internal sealed record RunResult(Ending Ending, double Seconds, int[] Branches, List<string> Output);

/// <summary>A process of the scratch copy that runs on request (<see cref="StartupHook"/>). It is replaced if it hangs.</summary>
internal sealed class Worker(string assembly) : IDisposable
{
    /// <summary>A run hangs if it uses next to no CPU for this long. Total time would not do, since the priority is the lowest.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan IdleCpu = TimeSpan.FromMilliseconds(50);

    private Process? _process;

    /// <param name="blocked">The branch to block, or <see cref="Injected.Switches.None"/>.</param>
    /// <param name="secondsMax">The CPU time after which the run hangs.</param>
    public async Task<RunResult> RunAsync(int blocked, IEnumerable<string> arguments, double secondsMax, CancellationToken stopping)
    {
        var process = _process ??= Start();
        var begun = CpuOf(process);
        await process.StandardInput.WriteLineAsync($"{blocked}\t{string.Join('\t', arguments)}");
        var output = new List<string>();
        var reading = ReadReplyAsync(process.StandardOutput, output);
        var (busyCpu, busyAt) = (begun, Stopwatch.GetTimestamp());
        while (await Task.WhenAny(reading, Task.Delay(500, stopping)) != reading)
        {
            stopping.ThrowIfCancellationRequested();
            var cpu = CpuOf(process);
            if (cpu - busyCpu > IdleCpu)
            {
                (busyCpu, busyAt) = (cpu, Stopwatch.GetTimestamp());
            }

            if ((cpu - begun).TotalSeconds > secondsMax || Stopwatch.GetElapsedTime(busyAt) > IdleMax)
            {
                Stop();
                return new(Ending.Hung, (cpu - begun).TotalSeconds, [], []);
            }
        }

        // A signal reaches the worker too, and what it then reports is no result.
        stopping.ThrowIfCancellationRequested();
        if (await reading is not [var status, .. var branches])
        {
            Stop();
            return new(Ending.Failed, 0, [], output);
        }

        return new(status == 0 ? Ending.Passed : Ending.Failed, (CpuOf(process) - begun).TotalSeconds, branches, output);
    }

    /// <summary>Ends the process. The next run starts another.</summary>
    public void Stop()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    public void Dispose() => Stop();

    private static TimeSpan CpuOf(Process process)
    {
        try
        {
            process.Refresh();
            return process.TotalProcessorTime;
        }
        catch (Exception error) when (error is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // The process has ended, which the end of its output reports.
            return TimeSpan.Zero;
        }
    }

    private static async Task<int[]> ReadReplyAsync(StreamReader reader, List<string> output)
    {
        while (await reader.ReadLineAsync() is { } line)
        {
            if (line.Split('\t') is [StartupHook.Reply, .. var numbers])
            {
                return [.. numbers.Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
            }

            output.Add(line);
        }

        return [];
    }

    private Process Start() => Process.Start(new ProcessStartInfo("dotnet", ["exec", assembly])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        Environment =
        {
            ["DOTNET_STARTUP_HOOKS"] = "Coterie.Model",
            ["DOTNET_EnableWriteXorExecute"] = "0",
            ["DOTNET_TC_CallCountThreshold"] = "300",
            ["DOTNET_GCgen0size"] = "0x4000000",

            // A mutation can make a loop allocate without end.
            ["DOTNET_GCHeapHardLimit"] = "0x100000000",
        },
    })!;
}
