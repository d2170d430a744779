namespace Coterie.Repair.Exchanges;

/// <summary>
/// Limits how many pages of rows all of a node's exchanges transfer at once. Together they may run hundreds of concurrent transfers, whose
/// pages would otherwise overflow the send queue of a slow link.
/// </summary>
internal sealed class PagePermits : IDisposable
{
    /// <summary>The most pages in transfer. At half a megabyte each, they fill at most half of one peer's send queue.</summary>
    private const int PagesMax = 32;

    private readonly SemaphoreSlim _permits = new(PagesMax);

    public async Task<T> RunAsync<T>(Func<Task<T>> transfer)
    {
        await _permits.WaitAsync();
        try
        {
            return await transfer();
        }
        finally
        {
            _permits.Release();
        }
    }

    public void Dispose() => _permits.Dispose();
}
