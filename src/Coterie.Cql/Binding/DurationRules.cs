using Coterie.Model.Types;

namespace Coterie.Cql.Binding;

/// <summary>Durations have no order, and so has nothing that they are inside of.</summary>
internal static class DurationRules
{
    /// <param name="what">That needs an order, in the plural.</param>
    /// <exception cref="CqlInvalidException">The type is or has a duration.</exception>
    public static void Refuse(CqlType type, string what)
    {
        if (!type.AsFrozen().AllowedInKey && !type.Equals(NativeType.Counter))
        {
            throw new CqlInvalidException($"{what} are not supported on {(type.Equals(NativeType.Duration) ? "duration columns" : $"types that contain durations ({type.CqlName})")}");
        }
    }
}
