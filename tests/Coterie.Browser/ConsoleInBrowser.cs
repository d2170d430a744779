using System.Globalization;
using System.Net;
using Coterie.Processes.Fixtures;
using Microsoft.Playwright;

[assembly: Coterie.Integration]
[assembly: AssemblyFixture(typeof(Coterie.Browser.ConsoleInBrowser))]

// Tests that share a cluster run serially, in parallel with those that have their own. Both mostly wait rather than compute.
[assembly: Xunit.v3.Parallelization(MaxThreads = 2)]

namespace Coterie.Browser;

/// <summary>A fixture with a three-node development cluster, its console, and Debian's Chromium.</summary>
public sealed class ConsoleInBrowser : IAsyncLifetime
{
    /// <summary>The name of the test collection that shares one console.</summary>
    public const string Shared = "the shared console";

    public const int PhoneWidth = 360;
    public const int TabletWidth = 768;
    public const int LaptopWidth = 1280;

    /// <summary>The timeout for page expectations. It allows for node restarts while other tests run.</summary>
    public const int TimeoutMs = 120_000;

    /// <summary>The headless shell comes first. The whole browser renders its own toolbar for each page that a test opens.</summary>
    private static readonly string[] Names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

    private readonly TemporaryDirectory _directory = new();
    private readonly IPAddress _first = Addresses.First();
    private CoterieProcess? _supervisor;
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>Whether clients, and therefore console users, must log in.</summary>
    public bool NeedsLogin { get; init; }

    /// <summary>Raises request timeouts for busy machines. Turn it off if a test waits for writes to a cut-off node to fail.</summary>
    public bool HasLongTimeouts { get; init; } = true;

    public int Datacenters { get; init; } = 1;

    public string Address => $"http://{_first}:9080/";

    /// <summary>The screenshot directory from <c>COTERIE_PICTURES</c>; null if no screenshots are wanted.</summary>
    public static string? Pictures { get; } = Environment.GetEnvironmentVariable("COTERIE_PICTURES") is { Length: > 0 } named ? Directory.CreateDirectory(named).FullName : null;

    public async ValueTask InitializeAsync()
    {
        // Turn off background repair, which could fix the replica differences that tests create before the tests look at them.
        Environment.SetEnvironmentVariable("COTERIE__Repair__Enabled", "false");
        string[] arguments = ["dev", "--exit-with-parent", "--address", $"{_first}", "--data", _directory.Path, "--dcs", $"{Datacenters}"];
        var start = CoterieCommand.StartInfo(CoterieCommand.Path, NeedsLogin ? [.. arguments, "--auth"] : arguments);
        if (HasLongTimeouts)
        {
            start.Environment["COTERIE__Timeouts__Write"] = start.Environment["COTERIE__Timeouts__Read"] = "25s";
        }

        _supervisor = new CoterieProcess(start);
        Assertions.SetDefaultExpectTimeout(TimeoutMs);
        _playwright = await Playwright.CreateAsync();

        // Without a GPU the browser would emulate one, and render more slowly.
        _browser = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions { ExecutablePath = Executable(), Args = ["--disable-gpu"] });
        await _supervisor.LineAsync(static line => line.StartsWith("console: ", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        _playwright?.Dispose();
        if (_supervisor is not null)
        {
            await _supervisor.DisposeAsync();
        }

        _directory.Dispose();
    }

    /// <summary>Opens a new page and waits until it is interactive.</summary>
    public async Task<ConsolePage> OpenAsync(string query = "", int width = LaptopWidth, ColorScheme scheme = ColorScheme.Light)
    {
        var page = await NewPageAsync(width, scheme);
        await page.GoAsync(query);
        return page;
    }

    /// <summary>The name and the password of the first role, if clients must log in.</summary>
    public (string Name, string Password) FirstRole =>
        File.ReadAllLines(Path.Combine(_directory.Path, "first-role")) is [var name, var password, ..]
        ? (name, password)
        : throw new InvalidDataException("first-role");

    /// <summary>Opens a blank page in a separate browser profile.</summary>
    /// <param name="address">The console that the page is for; by default this cluster's.</param>
    public async Task<ConsolePage> NewPageAsync(int width = LaptopWidth, ColorScheme scheme = ColorScheme.Light, string? address = null)
    {
        var context = await _browser!.NewContextAsync(new BrowserNewContextOptions
        {
            ViewportSize = new ViewportSize { Width = width, Height = 900 },
            ColorScheme = scheme,
            ReducedMotion = ReducedMotion.Reduce,
            HasTouch = width == PhoneWidth,
        });
        return new ConsolePage(context, await context.NewPageAsync(), address ?? Address);
    }

    /// <summary>Kills a node's process with SIGKILL.</summary>
    public void Kill(string node) => Signals.Send(ProcessOf(node), PosixSignalNumber.Kill);

    /// <summary>Suspends a node's process with SIGSTOP.</summary>
    public void Pause(string node) => Signals.Send(ProcessOf(node), PosixSignalNumber.Stop);

    public void Resume(string node) => Signals.Send(ProcessOf(node), PosixSignalNumber.Continue);

    private int ProcessOf(string node) => int.Parse(File.ReadAllText(Path.Combine(_directory.Path, node, "coterie.pid")), CultureInfo.InvariantCulture);

    private static string Executable()
    {
        var places = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        return Names.SelectMany(name => places.Select(place => Path.Combine(place, name))).FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException("These tests need Chromium; on Debian: apt-get install chromium-headless-shell");
    }
}
