using static Microsoft.Playwright.Assertions;

namespace Coterie.Browser;

/// <summary>A second cluster for tests that give its nodes faults. They share it, and each mends what the one before has left.</summary>
public sealed class FaultyConsole : IAsyncLifetime
{
    /// <summary>The name of the test collection that shares this cluster.</summary>
    public const string Shared = "the console with faults";

    private static readonly (string State, string Undo)[] Undoings =
        [("dead", "start"), ("cutoff", "join"), ("paused", "resume"), ("slowdisk", "fixdisk"), ("wrongclock", "fixclock")];

    public ConsoleInBrowser Console { get; } = new() { HasLongTimeouts = false };

    public ValueTask InitializeAsync() => Console.InitializeAsync();

    public ValueTask DisposeAsync() => Console.DisposeAsync();

    /// <summary>Opens a page once all nodes are up.</summary>
    public async Task<ConsolePage> OpenAsync(string address)
    {
        var page = await Console.OpenAsync("lab");
        foreach (var (state, undo) in Undoings)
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
