using Coterie.Model;
using Coterie.Model.Consistency;

namespace Coterie.Protocol;

/// <summary>[consistency] of native protocol v4 §3.</summary>
public static class ConsistencyCode
{
    /// <exception cref="MalformedDataException">The code is not a consistency level.</exception>
    public static ConsistencyLevel Read(ref BodyReader reader)
    {
        var value = reader.ReadShort();
        return value < ConsistencyLevelNames.Count
            ? (ConsistencyLevel)value
            : throw new MalformedDataException($"Unknown code {value} for a consistency level");
    }
}
