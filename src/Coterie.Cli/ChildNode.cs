using System.Diagnostics;
using Coterie.Host.Start;

namespace Coterie.Cli;

/// <summary>
/// Runs a node as a child process. The node exits when its standard input closes, which happens both on a stop request and when the parent
/// process is killed.
/// </summary>
internal class ChildNode : IAsyncDisposable
{
    private readonly Process _process;

    /// <param name="arguments">The arguments of <c>coterie start</c>.</param>
    /// <param name="output">Takes each line of the node's standard output. It must not throw: the node would block on a full pipe.</param>
    /// <param name="error">Takes each line of its standard error, likewise.</param>
    /// <param name="environment">Changes to the inherited variables. A null value removes one.</param>
    public ChildNode(
        IEnumerable<string> arguments,
        Action<string> output,
        Action<string> error,
        IReadOnlyDictionary<string, string?>? environment = null)
    {
        _process = OwnProcess.Start(["start", "--exit-with-parent", .. arguments], environment);
        Id = _process.Id;
        Ended = Task.WhenAll(
            CopyAsync(_process.StandardOutput, output), CopyAsync(_process.StandardError, error), _process.WaitForExitAsync());
    }

    public int Id { get; }

    public bool StopRequested { get; private set; }

    /// <summary>Completes after the process has ended and all of its output has been passed on.</summary>
    public Task Ended { get; }

    public bool HasEnded => Ended.IsCompleted;

    public int ExitCode => _process.ExitCode;

    /// <summary>Asks the node to drain and stop.</summary>
    public void RequestStop()
    {
        StopRequested = true;
        try
        {
            _process.StandardInput.Close();
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The process has already exited.
        }
    }

    public void Kill()
    {
        StopRequested = true;
        _process.Kill();
    }

    /// <summary>Whether the node exited with a configuration error.</summary>
    public bool HasRefused => HasEnded && _process.ExitCode == ExitCodes.Configuration;

    /// <summary>Describes how the process ended: the signal or the exit code.</summary>
    public string DescribeEnd() => _process.ExitCode > 128 && !OperatingSystem.IsWindows()
        ? $"was killed by {SignalName(_process.ExitCode - 128)}"
        : $"exited with code {_process.ExitCode}";

    public virtual async ValueTask DisposeAsync()
    {
        if (!HasEnded)
        {
            Kill();
        }

        await Ended;
        _process.Dispose();
    }

    private static string SignalName(int signal) => signal switch
    {
        1 => "SIGHUP (1)",
        2 => "SIGINT (2)",
        3 => "SIGQUIT (3)",
        4 => "SIGILL (4)",
        6 => "SIGABRT (6)",
        7 when OperatingSystem.IsLinux() => "SIGBUS (7)",
        9 => "SIGKILL (9)",
        11 => "SIGSEGV (11)",
        13 => "SIGPIPE (13)",
        15 => "SIGTERM (15)",
        _ => $"signal {signal}",
    };

    private static async Task CopyAsync(StreamReader from, Action<string> to)
    {
        while (await from.ReadLineAsync() is { } line)
        {
            to(line);
        }
    }
}
