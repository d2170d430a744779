using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Coterie.Processes.Fixtures;

/// <summary>
/// A running <c>coterie</c> process and its output so far. It is started with <c>--exit-with-parent</c> and exits when its standard input
/// closes, so it does not outlive a killed test run.
/// </summary>
internal sealed partial class CoterieProcess : IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(120);

    private readonly Process _process;
    private readonly List<string> _lines = [];
    private readonly Task _reading;
    private TaskCompletionSource _news = NewsSource();

    public CoterieProcess(ProcessStartInfo start)
    {
        _process = Process.Start(start)!;
        _reading = Task.WhenAll(ReadAsync(_process.StandardOutput), ReadAsync(_process.StandardError));
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>The lines of standard output and standard error, in order of arrival.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    public static CoterieProcess Start(params string[] arguments) => new(CoterieCommand.StartInfo(CoterieCommand.Path, arguments));

    /// <summary>Waits until the process has printed a line that matches the predicate, and returns the first such line.</summary>
    public async Task<string> LineAsync(Func<string, bool> isIt)
    {
        using var maxWait = new CancellationTokenSource(MaxWait);
        while (true)
        {
            var news = Volatile.Read(ref _news).Task;
            if (Lines.FirstOrDefault(isIt) is { } line)
            {
                return line;
            }

            if (_reading.IsCompleted)
            {
                throw new InvalidOperationException($"The process ended without the line that was waited for; it said:\n{string.Join('\n', Lines)}");
            }

            try
            {
                await Task.WhenAny(news, _reading).WaitAsync(maxWait.Token);
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException($"Within {MaxWait.TotalSeconds} s the line that was waited for did not come; it said:\n{string.Join('\n', Lines)}");
            }
        }
    }

    public Task<string> LineAsync(string part) => LineAsync(line => line.Contains(part, StringComparison.Ordinal));

    /// <summary>Waits for the process to exit. Returns its exit code, or 128 plus the number of the signal that killed it.</summary>
    public async Task<int> ExitAsync()
    {
        try
        {
            await Task.WhenAll(_process.WaitForExitAsync(), _reading).WaitAsync(MaxWait);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"The process did not end within {MaxWait.TotalSeconds} s; it said:\n{string.Join('\n', Lines)}");
        }

        return _process.ExitCode;
    }

    public void Signal(PosixSignalNumber signal) => Signals.Send(Id, signal);

    /// <summary>Sends SIGKILL, unless the process has exited by itself.</summary>
    public void Kill() => _process.Kill();

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            // Closing standard input asks the process to stop. If it does not, it is killed with its children.
            _process.StandardInput.Close();
            await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(15)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!_process.HasExited)
            {
                _process.Kill(entireProcessTree: true);
            }
        }

        await _reading.WaitAsync(MaxWait);
        _process.Dispose();
    }

    private static TaskCompletionSource NewsSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task ReadAsync(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            lock (_lines)
            {
                _lines.Add(line);
            }

            Interlocked.Exchange(ref _news, NewsSource()).SetResult();
        }
    }
}

/// <summary>The Linux signals that the tests send.</summary>
internal enum PosixSignalNumber
{
    Interrupt = 2,
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

internal static partial class Signals
{
    public static void Send(int process, PosixSignalNumber signal)
    {
        if (Kill(process, (int)signal) != 0)
        {
            throw new InvalidOperationException($"Signal {signal} to process {process}: error {Marshal.GetLastPInvokeError()}");
        }
    }

    public static bool IsAlive(int process) => Directory.Exists($"/proc/{process}") && !File.ReadAllText($"/proc/{process}/stat").Contains(") Z ", StringComparison.Ordinal);

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);
}
