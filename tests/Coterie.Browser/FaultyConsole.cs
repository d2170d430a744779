using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>A second cluster for tests that take its majority down. They share it, and each mends what the one before has left.</summary>
public sealed class FaultyConsole : IAsyncLifetime
{
    /// <summary>The name of the test collection that shares this cluster.</summary>
    public const string Shared = "the console with faults";

    private readonly ConsoleInBrowser _console = new() { HasLongTimeouts = false };

    public ValueTask InitializeAsync() => _console.InitializeAsync();

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    /// <summary>Opens a page once all nodes are up.</summary>
    public async Task<ConsolePage> OpenAsync(string address)
    {
        var page = await _console.OpenAsync("lab");
        foreach (var (state, undo) in new[] { ("dead", "start"), ("cutoff", "join"), ("paused", "resume") })
        {
            foreach (var node in await page.Page.Locator($".node.{state} h3").AllTextContentsAsync())
            {
                await page.ActAsync(node, undo);
            }
        }

        await Expect(page.Page.Locator(".node.up")).ToHaveCountAsync(3);
        await page.GoAsync("cluster");
        await Expect(page.Page.Locator(".opinion.up")).ToHaveCountAsync(9);
        await page.GoAsync(address);
        return page;
    }
}

[CollectionDefinition(FaultyConsole.Shared)]
public sealed class FaultyConsoleUsers : ICollectionFixture<FaultyConsole>;
