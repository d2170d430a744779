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
}
