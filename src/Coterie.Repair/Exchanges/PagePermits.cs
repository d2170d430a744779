namespace Coterie.Repair.Exchanges;

/// <summary>
/// Limits the pages of rows that the lanes of all of a node's exchanges move at once. Hundreds of lanes may run, and their pages would
/// otherwise overflow the send queue of a slow link.
/// </summary>
internal sealed class PagePermits : IDisposable
{
    /// <summary>At half a megabyte each, they fill at most half of one peer's queue.</summary>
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
