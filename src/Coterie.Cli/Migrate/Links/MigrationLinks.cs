using Coterie.Clients.Cql;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Migrate.Links;

/// <summary>The source and target clusters of a migration, with its retry policy and rate limit.</summary>
internal sealed record MigrationLinks(CqlServer Source, CqlServer Target, Retries Retries, RowRate Rate)
{
    /// <summary>Connects to both clusters once, so that a wrong address fails at once. Later outages are retried.</summary>
    /// <exception cref="IOException">One of the clusters does not respond.</exception>
    /// <exception cref="CqlErrorException">The password is wrong.</exception>
    public async Task ReachAsync(CancellationToken cancellationToken)
    {
        await (await NodeClient.ConnectAsync(Source, cancellationToken)).DisposeAsync();
        await (await NodeClient.ConnectAsync(Target, cancellationToken)).DisposeAsync();
    }
}
