using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace Coterie.Browser;

/// <summary>A console page in its own browser profile. It records the browser's errors and requests.</summary>
public sealed class ConsolePage : IAsyncDisposable
{
    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _complaints = [];
    private readonly ConcurrentQueue<string> _requests = [];

    public ConsolePage(IBrowserContext context, IPage page, string address)
    {
        _context = context;
        Page = page;
        Address = address;
        page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning")
            {
                _complaints.Enqueue(message.Text);
            }
        };
        page.PageError += (_, error) => _complaints.Enqueue(error);
        page.Request += (_, request) => _requests.Enqueue(request.Url);
    }

    public IPage Page { get; }

    public string Address { get; }

    /// <summary>The browser's errors and warnings, including content security policy violations.</summary>
    public IReadOnlyCollection<string> BrowserErrors => _complaints;

    /// <summary>The URLs of all requests that the page made.</summary>
    public IReadOnlyCollection<string> Requests => _requests;

    public ILocator Promise => Page.Locator(".promise");

    public async Task GoAsync(string query)
    {
        await Page.GotoAsync(Address + query);
        await Assertions.Expect(Page.Locator("[data-live=yes]")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator("[aria-busy=true]")).ToHaveCountAsync(0);
    }

    /// <summary>Takes the browser offline, and waits until the page says so.</summary>
    public async Task DisconnectAsync()
    {
        await _context.SetOfflineAsync(true);
        await Page.EvaluateAsync("() => { Blazor._internal.forceCloseConnection(); }");
        await Assertions.Expect(Page.Locator("#components-reconnect-modal")).ToBeVisibleAsync();
    }

    /// <summary>Takes the browser online, and waits until the page has noticed.</summary>
    public async Task ReconnectAsync()
    {
        await _context.SetOfflineAsync(false);
        await Assertions.Expect(Page.Locator("#components-reconnect-modal")).ToBeHiddenAsync();
    }

    /// <summary>Presses a button that copies, and returns the clipboard's text.</summary>
    public async Task<string> CopyAsync(ILocator button)
    {
        await _context.GrantPermissionsAsync(["clipboard-read", "clipboard-write"]);
        await button.ClickAsync();
        await Assertions.Expect(button).ToHaveTextAsync("Copied");
        return await Page.EvaluateAsync<string>("navigator.clipboard.readText()");
    }

    /// <summary>Unfolds sections of the Quorum page, by their ids.</summary>
    public async Task UnfoldAsync(params string[] folds)
    {
        foreach (var fold in folds)
        {
            await Page.Locator($"#{fold}").EvaluateAsync("fold => fold.open = true");
        }
    }

    /// <summary>Applies a lab action to a node through the API, as the lab's buttons do.</summary>
    public async Task ActAsync(string node, string action) => Assert.Equal(200, await Page.EvaluateAsync<int>(
        "async path => (await fetch(`api/lab/nodes/${path}`, { method: 'POST', headers: { 'X-Coterie-Token': document.querySelector('meta[name=coterie-token]').content } })).status",
        $"{node}/{action}"));

    /// <summary>Saves a full-page screenshot, but only if screenshots are enabled: one takes as long as a test.</summary>
    public Task PictureAsync(string name) => ConsoleInBrowser.Pictures is { } pictures
        ? Page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(pictures, name + ".png"), FullPage = true })
        : Task.CompletedTask;

    public async ValueTask DisposeAsync() => await _context.DisposeAsync();
}
