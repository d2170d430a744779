using System.Diagnostics;
using System.Globalization;
using Coterie.Host.Limit;

namespace Coterie.Cli.Bench;

/// <summary>A child process of <c>bench --limit</c> that has started and is ready. Disposing it stops the process.</summary>
internal sealed class LimitProcess : IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly Process _process;

    private LimitProcess(Process process) => _process = process;

    /// <exception cref="IOException">The process did not become ready.</exception>
    public static async Task<LimitProcess> StartAsync(params string[] arguments)
    {
        var process = new LimitProcess(OwnProcess.Start(arguments));
        if (await process.ReadLineAsync() == LimitHost.Ready)
        {
            return process;
        }

        var error = await process._process.StandardError.ReadToEndAsync();
        await process.DisposeAsync();
        throw new IOException($"a --limit process did not start: {error.Trim()}");
    }

    /// <summary>Returns the frame and flush counts of the node since it started.</summary>
    public async Task<LimitCounts> CountAsync()
    {
        await _process.StandardInput.WriteLineAsync();
        await _process.StandardInput.FlushAsync();
        var counts = (await ReadLineAsync() ?? throw new IOException("a --limit process has exited"))
            .Split(' ').Select(count => long.Parse(count, CultureInfo.InvariantCulture)).ToArray();
        return new LimitCounts(counts[0], counts[1], counts[2]);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.StandardInput.Close();
            try
            {
                await _process.WaitForExitAsync().WaitAsync(MaxWait);
            }
            catch (TimeoutException)
            {
                _process.Kill();
            }
        }

        _process.Dispose();
    }

    private Task<string?> ReadLineAsync() => _process.StandardOutput.ReadLineAsync().WaitAsync(MaxWait);
}

/// <param name="Frames">All frames sent.</param>
/// <param name="Answers">The frames that were responses to clients.</param>
/// <param name="Flushes">The number of flushes to the network.</param>
internal readonly record struct LimitCounts(long Frames, long Answers, long Flushes)
{
    public static LimitCounts operator +(LimitCounts left, LimitCounts right) =>
        new(left.Frames + right.Frames, left.Answers + right.Answers, left.Flushes + right.Flushes);
}
