using System.Collections.Concurrent;
using System.Diagnostics;

namespace Coterie.AspNetCore.Tests;

/// <summary>One instance of a sample application, as a process that can be killed or frozen.</summary>
/// <param name="sample">A type of the application. Its namespace is also the name of the connection string.</param>
/// <param name="home">The working directory.</param>
internal sealed class SampleProcess(Type sample, string connectionString, string home) : IDisposable
{
    private Process? _process;

    public Uri Url { get; private set; } = null!;

    public async Task StartAsync(CancellationToken cancellation)
    {
        string[] arguments =
            [sample.Assembly.Location, "--urls=http://127.0.0.1:0", $"--ConnectionStrings:{sample.Namespace}={connectionString}"];
        var (url, output) = (new TaskCompletionSource<Uri>(), new ConcurrentQueue<string>());
        _process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true, WorkingDirectory = home,
        })!;
        _process.OutputDataReceived += (_, line) =>
        {
            output.Enqueue(line.Data ?? "");
            if (line.Data is null)
            {
                url.TrySetException(new IOException($"The application has ended: {string.Join('\n', output)}"));
            }
            else if (line.Data.Split("Now listening on: ") is [_, var address])
            {
                url.SetResult(new Uri(address));
            }
        };
        _process.BeginOutputReadLine();
        Url = await url.Task.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    public async Task SignalAsync(string signal)
    {
        Assert.False(_process!.HasExited);
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    public async Task RestartAsync(CancellationToken cancellation)
    {
        await SignalAsync("KILL");
        Dispose();
        await StartAsync(cancellation);
    }

    /// <summary>Kills the process.</summary>
    public void Dispose()
    {
        _process?.Kill();
        _process?.Dispose();
        _process = null;
    }
}
