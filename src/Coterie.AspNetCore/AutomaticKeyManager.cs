using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.AspNetCore;

/// <summary>The key manager through which the framework creates keys by itself. The application gets the usual one.</summary>
/// <remarks>
/// The framework needs any usable key, so <see cref="KeyRepository"/> may drop the one that it creates. An application that calls
/// <c>CreateNewKey</c> needs that very key. Both give the repository the same XML, so this class marks the framework's calls.
/// </remarks>
internal sealed class AutomaticKeyManager(IKeyManager keys) : IKeyManager
{
    /// <summary>Whether the framework is creating a key on this thread.</summary>
    [field: ThreadStatic]
    public static bool IsCreating { get; private set; }

    /// <summary>Gives this manager to the framework's key ring provider. A second call changes nothing.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (services.LastOrDefault(static service => service.ServiceType == typeof(IKeyRingProvider)) is { ImplementationType: { } type })
        {
            services.AddSingleton(provider => (IKeyRingProvider)ActivatorUtilities.CreateInstance(
                provider, type, new AutomaticKeyManager(provider.GetRequiredService<IKeyManager>())));
        }
    }

    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate)
    {
        IsCreating = true;
        try
        {
            keys.CreateNewKey(activationDate, expirationDate);
        }
        finally
        {
            IsCreating = false;
        }

        // The framework protects data with the result if it finds no other usable key, so the result must be a stored key.
        return keys.GetAllKeys().LastOrDefault(static key => !key.IsRevoked) ?? keys.CreateNewKey(activationDate, expirationDate);
    }

    public IReadOnlyCollection<IKey> GetAllKeys() => keys.GetAllKeys();

    public CancellationToken GetCacheExpirationToken() => keys.GetCacheExpirationToken();

    public void RevokeKey(Guid keyId, string? reason = null) => keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => keys.RevokeAllKeys(revocationDate, reason);
}
