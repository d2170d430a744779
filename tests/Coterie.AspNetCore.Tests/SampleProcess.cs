using System.Collections.Concurrent;
using System.Diagnostics;
using Shop;

namespace Coterie.AspNetCore.Tests;

/// <summary>One instance of samples/Shop, as a process that can be killed or frozen.</summary>
/// <param name="home">Where the instances share the keys of their cookies.</param>
internal sealed class ShopProcess(string connectionString, string home) : IDisposable
{
    private Process? _process;

    public Uri Url { get; private set; } = null!;

    public async Task StartAsync(CancellationToken cancellation)
    {
        string[] arguments = [typeof(Store).Assembly.Location, "--urls=http://127.0.0.1:0", $"--ConnectionStrings:shop={connectionString}"];
        var (url, output) = (new TaskCompletionSource<Uri>(), new ConcurrentQueue<string>());
        _process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true, WorkingDirectory = home, Environment = { ["HOME"] = home, ["LOCALAPPDATA"] = home },
        })!;
        _process.OutputDataReceived += (_, line) =>
        {
            output.Enqueue(line.Data ?? "");
            if (line.Data is null)
            {
                url.TrySetException(new IOException($"The shop has ended: {string.Join('\n', output)}"));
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

    /// <summary>Kills the process. The instance can be started again.</summary>
    public void Dispose()
    {
        _process?.Kill();
        _process?.Dispose();
        _process = null;
    }
}
