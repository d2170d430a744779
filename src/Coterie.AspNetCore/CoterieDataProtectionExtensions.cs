using Coterie.AspNetCore;
using Coterie.Clients;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Microsoft.AspNetCore.DataProtection;

/// <summary>Stores the keys of ASP.NET Core's data protection in Coterie.</summary>
public static partial class CoterieDataProtectionExtensions
{
    /// <summary>
    /// Stores the keys in a table, so that all instances can read each other's cookies. It uses the first client that was added, and
    /// creates the table if it is missing. The keys are stored unencrypted, unless you also call a <c>ProtectKeysWith</c> method.
    /// </summary>
    /// <param name="builder">The result of <c>AddDataProtection</c>.</param>
    /// <param name="ring">The name of this set of keys in the table. It does not change the application's name.</param>
    /// <param name="table">The table's name, in the client's default keyspace.</param>
    public static IDataProtectionBuilder PersistKeyRingToCoterie(
        this IDataProtectionBuilder builder, string ring, string table = "data_protection_keys")
    {
        ArgumentException.ThrowIfNullOrEmpty(ring);
        builder.Services.AddOptions<KeyManagementOptions>()
            .Configure<CoterieClient>((options, db) => options.XmlRepository = new KeyRepository(db, new CqlName(table), ring));
        AutomaticKeyManager.AddTo(builder.Services);
        return builder;
    }

    /// <summary>
    /// Stores the keys as <see cref="PersistKeyRingToCoterie"/> does, and sets the application's name. Data that was protected under
    /// another name cannot be read, so it logs a warning if it replaces a name that was set before.
    /// </summary>
    /// <param name="builder">The result of <c>AddDataProtection</c>.</param>
    /// <param name="application">The application's name, as for <c>SetApplicationName</c>. Each name has its own keys.</param>
    /// <param name="table">The table's name, in the client's default keyspace.</param>
    public static IDataProtectionBuilder PersistKeysToCoterie(
        this IDataProtectionBuilder builder, string application, string table = "data_protection_keys")
    {
        ArgumentException.ThrowIfNullOrEmpty(application);
        builder.Services.AddOptions<DataProtectionOptions>().Configure<IServiceProvider>((options, services) =>
        {
            // The unique identifier is the framework's default name, which every host has.
            if (options.ApplicationDiscriminator is { } name && name != application && name != services.GetApplicationUniqueIdentifier()
                && services.GetService<ILoggerFactory>()?.CreateLogger("Coterie.AspNetCore") is { } log)
            {
                NameReplaced(log, name, application);
            }
        });
        return builder.PersistKeyRingToCoterie(application, table).SetApplicationName(application);
    }

    [LoggerMessage(LogLevel.Warning, "PersistKeysToCoterie replaces the application name '{Replaced}' with '{Application}'. "
        + "Data that was protected under one name cannot be read under the other. To keep the first, use PersistKeyRingToCoterie. "
        + "To keep the second, remove the call that sets the first.")]
    private static partial void NameReplaced(ILogger log, string replaced, string application);
}
