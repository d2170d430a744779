using Coterie.Clients;
using Coterie.Clients.Feeds;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.AspNetCore;

/// <summary>The steps that hosted processors and subscriptions share.</summary>
internal static class HostedWork
{
    /// <summary>
    /// Creates the tables, and retries during outages. A missing permission is ignored, so that a role that may not create tables can use
    /// existing ones. If a table really is missing, the first request to it reports that.
    /// </summary>
    public static async Task CreateTablesAsync(CoterieClient db, Func<CancellationToken, Task> create, CancellationToken stop)
    {
        try
        {
            await db.RetryAsync(() => create(stop), stop);
        }
        catch (InvalidRequestException e) when (e.ServerError?.CodeName == "Unauthorized")
        {
        }
    }

    public static async Task InScopeAsync<THandler>(this IServiceProvider services, Func<THandler, Task> call)
        where THandler : notnull
    {
        await using var scope = services.CreateAsyncScope();
        await call(scope.ServiceProvider.GetRequiredService<THandler>());
    }
}
