using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.Model.Threading;
using Coterie.Processes.Fixtures;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests;

public sealed class StuckNodeTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-stuck-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _directory.Delete(recursive: true);
    }

    /// <summary>The test triggers the watchdog's checks itself, to avoid waiting three minutes.</summary>
    [Fact]
    public async Task A_lock_that_is_never_released_fails_the_health_check_and_then_ends_the_process()
    {
        var peer = FreeAddress.Take();
        string[] settings =
        [
            "--ClusterName=stuck", $"--DataDirectory={_directory.FullName}", $"--Cql:Address={FreeAddress.Take()}",
            $"--Peer:Address={peer}", $"--InitialNodes:0={peer}", $"--Admin:Address={FreeAddress.Take()}",
        ];
        List<string> problems = [];
        var options = HostOptionsReader.Read(file: null, new Hashtable(), settings, problems, out _) ?? throw new InvalidOperationException(string.Join('\n', problems));
        using var directory = DataDirectory.TryOpen(options, problems)!;
        var givenUp = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var running = await RunningNode.StartAsync(options, directory, NullLoggerFactory.Instance, Cancel, giveUp: reason => givenUp.TrySetResult(reason));
        Assert.Equal("ok\n", await _http.GetStringAsync($"http://{options.AdminAddress}/healthz", Cancel));

        var gate = new TrackedLock("Forgetful.cs", "_gate");
        using var release = new ManualResetEventSlim();
        Thread[] threads = [new(Hold), new(Hold)];
        Array.ForEach(threads, static thread => thread.Start());
        try
        {
            await Until.TrueAsync("the watchdog gives up", () =>
            {
                running.Node.Watchdog.CheckProgress();
                return running.Node.Watchdog.NeedsRestart;
            });
            foreach (var route in new[] { "healthz", "readyz" })
            {
                using var answer = await _http.GetAsync($"http://{options.AdminAddress}/{route}", Cancel);
                Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
                Assert.Contains("Forgetful._gate", await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
            }

            Assert.Contains("Forgetful._gate", await givenUp.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancel), StringComparison.Ordinal);
        }
        finally
        {
            release.Set();
            Array.ForEach(threads, static thread => thread.Join());
        }

        void Hold()
        {
            using (gate.Enter())
            {
                release.Wait(CancellationToken.None);
            }
        }
    }
}
