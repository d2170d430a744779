using Coterie.AspNetCore;
using Coterie.Clients;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Coterie to an application's services.</summary>
public static class CoterieServiceCollectionExtensions
{
    /// <summary>
    /// Adds a shared <see cref="CoterieClient"/> with the application's logging, and a health check called <c>coterie:NAME</c>. If the
    /// application uses OpenTelemetry, that gets the client's traces and metrics. For several clusters, ask for the client keyed by its name.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="name">The name of the connection string, under <c>ConnectionStrings</c> in the configuration. Aspire sets it for a reference.</param>
    /// <param name="configure">Adjusts the options that the connection string gave.</param>
    public static IServiceCollection AddCoterie(this IServiceCollection services, string name, Action<CoterieClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (services.Any(service => service.IsKeyedService && service.ServiceType == typeof(CoterieClient) && name.Equals(service.ServiceKey)))
        {
            throw new InvalidOperationException($"A Coterie client called '{name}' has already been added");
        }

        services.AddKeyedSingleton(name, (provider, _) =>
        {
            var options = CoterieClientOptions.Parse(provider.GetService<IConfiguration>()?.GetConnectionString(name) ?? "");
            options.Logging = provider.GetService<ILoggerFactory>();
            configure?.Invoke(options);
            return options.ContactPoints.Count > 0
                ? new CoterieClient(options)
                : throw new InvalidOperationException($"The configuration has no ConnectionStrings:{name}, such as \"Contact Points=127.0.0.1\"");
        });
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<CoterieClient>(name));
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"coterie:{name}", provider => new CoterieHealthCheck(provider.GetRequiredKeyedService<CoterieClient>(name)), failureStatus: null, ["coterie"]));
        return services
            .ConfigureOpenTelemetryTracerProvider(static tracing => tracing.AddSource(CoterieClient.TelemetryName))
            .ConfigureOpenTelemetryMeterProvider(static metrics => metrics.AddMeter(CoterieClient.TelemetryName));
    }

    /// <summary>
    /// Stores the <see cref="IDistributedCache"/> in Coterie, for sessions and <c>HybridCache</c>. It also implements
    /// <see cref="IBufferDistributedCache"/>. It uses the first client that was added, and creates its table if that is missing.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="table">The table's name.</param>
    /// <param name="keyspace">An existing leaderless keyspace, or null for the client's default keyspace.</param>
    public static IServiceCollection AddCoterieCache(this IServiceCollection services, string table = "cache", string? keyspace = null)
    {
        var name = keyspace is null ? $"{new CqlName(table)}" : $"{new CqlName(keyspace)}.{new CqlName(table)}";
        return services
            .AddSingleton(provider => new CoterieCache(provider.GetRequiredService<CoterieClient>(), name, provider.GetService<TimeProvider>() ?? TimeProvider.System))
            .AddSingleton<IDistributedCache>(static provider => provider.GetRequiredService<CoterieCache>())
            .AddSingleton<IBufferDistributedCache>(static provider => provider.GetRequiredService<CoterieCache>());
    }
}
