using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Rejects durations, and types that contain them, wherever an order is needed.</summary>
internal static class DurationRules
{
    /// <param name="what">The feature that needs an order, as a plural noun for the error message.</param>
    /// <exception cref="CqlInvalidException">The type is or has a duration.</exception>
    public static void Refuse(CqlType type, string what)
    {
        if (!type.AsFrozen().AllowedInKey && !type.Equals(NativeType.Counter))
        {
            throw new CqlInvalidException($"{what} are not supported on {(type.Equals(NativeType.Duration) ? "duration columns" : $"types that contain durations ({type.CqlName})")}");
        }
    }
}
