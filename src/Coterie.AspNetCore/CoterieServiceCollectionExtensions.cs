using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Coterie.AspNetCore;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Clients.Feeds;
using Coterie.Clients.Mapping;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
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
    /// <param name="keyspace">An existing keyspace, or null for the client's default keyspace.</param>
    public static IServiceCollection AddCoterieCache(this IServiceCollection services, string table = "cache", string? keyspace = null)
    {
        return services
            .AddSingleton(provider => Create(provider.GetRequiredService<CoterieClient>(), provider.GetService<TimeProvider>()))
            .AddSingleton<IDistributedCache>(static provider => provider.GetRequiredService<CoterieCache>())
            .AddSingleton<IBufferDistributedCache>(static provider => provider.GetRequiredService<CoterieCache>());

        CoterieCache Create(CoterieClient shared, TimeProvider? time) =>
            new(shared, client => new CacheTable(client, keyspace, table, time ?? TimeProvider.System));
    }

    /// <summary>
    /// Runs a feed processor as a hosted service, and creates its tables. Unless it has a policy, a record that fails is retried.
    /// The processor is added as a service too, for its dead letters.
    /// </summary>
    /// <typeparam name="T">The type of the rows.</typeparam>
    /// <typeparam name="THandler">
    /// An <see cref="IFeedHandler{T}"/> or <see cref="IFeedBatchHandler{T}"/>, which may also be an <see cref="IFeedProjection{T}"/>. It is
    /// added as a scoped service.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="create">Makes the processor.</param>
    /// <param name="client">The name of the client to use; null for the first that was added.</param>
    public static IServiceCollection AddCoterieFeed<
        [DynamicallyAccessedMembers(TypeShape.Members)] T,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, Func<CoterieClient, FeedProcessor<T>> create, string? client = null)
        where THandler : class, IFeedBatchHandler<T>
    {
        services.TryAddScoped<THandler>();
        var processor = services.AddShared(provider => create(provider.GetRequiredKeyedService<CoterieClient>(client)));

        // AddHostedService would ignore a second processor with the same types.
        return services.AddSingleton<IHostedService>(provider => new FeedService<T, THandler>(processor(provider), provider));
    }

    /// <summary>Adds a shared <see cref="EventStore{T}"/>, also as <see cref="IEventStore{T}"/>. It does not create the table.</summary>
    /// <typeparam name="T">The base type of the events.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="json">Converts the events, such as a property of a <c>JsonSerializerContext</c>.</param>
    /// <param name="table">The table's name, unless the options change it. Give each kind of event its own.</param>
    /// <param name="upgrade">See <see cref="EventStore{T}.Upgrade"/>.</param>
    /// <param name="client">The name of the client to use; null for the first that was added.</param>
    /// <returns>The store's options, for <c>Configure</c> or <c>BindConfiguration</c>.</returns>
    public static OptionsBuilder<EventStoreOptions> AddCoterieEventStore<T>(
        this IServiceCollection services, JsonTypeInfo<T> json, string table, EventUpgrade? upgrade = null, string? client = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(table);
        if (services.Any(static service => !service.IsKeyedService && service.ServiceType == typeof(EventStore<T>)))
        {
            throw new InvalidOperationException($"An event store for {typeof(T)} has already been added");
        }

        var name = typeof(T).FullName;
        services.AddSingleton(provider =>
        {
            var options = provider.GetRequiredService<IOptionsMonitor<EventStoreOptions>>().Get(name);
            var requests = new RequestOptions { Consistency = options.Consistency, Timeout = options.Timeout, PageSize = options.PageSize };
            return new EventStore<T>(provider.GetRequiredKeyedService<CoterieClient>(client), json, options.Table, requests)
            {
                Shards = options.Shards,
                FormerNames = options.FormerNames,
                Upgrade = upgrade,
            };
        });
        services.AddSingleton<IEventStore<T>>(static provider => provider.GetRequiredService<EventStore<T>>());
        return services.AddOptions<EventStoreOptions>(name).Configure(options => options.Table = table);
    }

    /// <summary>
    /// Runs a subscription as a hosted service, and creates its tables. It is added as a service too, also keyed by its name. A health
    /// check called <c>coterie:subscription:NAME</c> is degraded while it has parked streams or too much lag.
    /// </summary>
    /// <typeparam name="T">The base type of the events.</typeparam>
    /// <typeparam name="THandler">The handler. It is added as a scoped service.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">The subscription's name.</param>
    /// <param name="create">Makes the subscription from its store and its name; null for the default options.</param>
    /// <remarks>The services must have the <see cref="EventStore{T}"/>, and its table must exist.</remarks>
    public static IServiceCollection AddCoterieSubscription<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, string name, Func<EventStore<T>, string, EventSubscription<T>>? create = null)
        where THandler : class, IEventHandler<T>
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        create ??= static (store, named) => new(store, named);
        services.TryAddScoped<THandler>();
        var subscription = services.AddShared(provider => create(provider.GetRequiredService<EventStore<T>>(), name), name);
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"coterie:subscription:{name}", provider => new SubscriptionCheck<T>(subscription(provider)), null, ["coterie"]));
        return services.AddSingleton<IHostedService>(provider => new SubscriptionService<T, THandler>(subscription(provider), provider));
    }

    /// <summary>Adds a singleton. Returns a function that finds it among others of its type.</summary>
    private static Func<IServiceProvider, TService> AddShared<TService>(
        this IServiceCollection services, Func<IServiceProvider, TService> create, object? key = null)
        where TService : class
    {
        key ??= new object();
        services.AddKeyedSingleton(key, (provider, _) => create(provider)).AddSingleton(Find);
        return Find;

        TService Find(IServiceProvider provider) => provider.GetRequiredKeyedService<TService>(key);
    }
}
