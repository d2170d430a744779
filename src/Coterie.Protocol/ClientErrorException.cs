namespace Coterie.Protocol;

/// <summary>An error in a request, detected by the server itself. <c>CqlErrors</c> turns it into an ERROR message.</summary>
public sealed class ClientErrorException(ErrorCode code, string message) : Exception(message)
{
    public ErrorCode Code { get; } = code;

    public static ClientErrorException Invalid(string message) => new(ErrorCode.Invalid, message);

    public static ClientErrorException Protocol(string message) => new(ErrorCode.Protocol, message);
}

/// <summary>The statement id in an EXECUTE or BATCH is unknown to this node. The client prepares it again and retries.</summary>
public sealed class UnpreparedException(ReadOnlyMemory<byte> id) : Exception("A prepared statement is not known")
{
    public ReadOnlyMemory<byte> Id { get; } = id;
}

/// <summary>The keyspace or table to be created already exists.</summary>
/// <param name="table">Empty for a keyspace.</param>
public sealed class AlreadyExistsException(string message, string keyspace, string table) : Exception(message)
{
    public string Keyspace { get; } = keyspace;

    public string Table { get; } = table;
}
