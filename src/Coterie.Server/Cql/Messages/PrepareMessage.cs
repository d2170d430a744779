using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>PREPARE (native protocol v4 and v5 §4.1.5).</summary>
/// <param name="Keyspace">The keyspace for unqualified names. Null to use the connection's; always null in v4.</param>
internal readonly record struct PrepareMessage(string Text, string? Keyspace)
{
    private const int WithKeyspace = 1;

    /// <exception cref="MalformedDataException">The message violates the protocol.</exception>
    public static PrepareMessage Read(ref BodyReader reader, byte version)
    {
        var text = reader.ReadLongString(Limits.StatementBytesMax);
        return new PrepareMessage(text, version >= ProtocolVersions.V5 && (reader.ReadInt() & WithKeyspace) != 0 ? reader.ReadString() : null);
    }
}
