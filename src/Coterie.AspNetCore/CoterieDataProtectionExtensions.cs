using Coterie.AspNetCore;
using Coterie.Clients;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.DataProtection;

/// <summary>Stores the keys of ASP.NET Core's data protection in Coterie.</summary>
public static class CoterieDataProtectionExtensions
{
    /// <summary>
    /// Stores the keys in a table, so that all instances can read each other's cookies. It uses the first client that was added, and
    /// creates the table if it is missing. The keys are stored unencrypted, unless you also call a <c>ProtectKeysWith</c> method.
    /// </summary>
    /// <param name="builder">The result of <c>AddDataProtection</c>.</param>
    /// <param name="application">The application's name, as for <c>SetApplicationName</c>. Each name has its own keys.</param>
    /// <param name="table">The table's name, in the client's default keyspace.</param>
    public static IDataProtectionBuilder PersistKeysToCoterie(
        this IDataProtectionBuilder builder, string application, string table = "data_protection_keys")
    {
        ArgumentException.ThrowIfNullOrEmpty(application);
        builder.Services.AddOptions<KeyManagementOptions>()
            .Configure<CoterieClient>((options, db) => options.XmlRepository = new KeyRepository(db, new CqlName(table), application));
        return builder.SetApplicationName(application);
    }
}
