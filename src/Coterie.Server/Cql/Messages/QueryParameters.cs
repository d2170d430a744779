using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>
/// The <c>query_parameters</c> of QUERY and EXECUTE (native protocol v4 and v5 §4.1.4). The instance is reused across requests, and its
/// slices are valid only as long as the frame is.
/// </summary>
public sealed class QueryParameters
{
    private readonly List<ReadOnlyMemory<byte>> _names = [];

    [Flags]
    private enum Flag
    {
        Values = 0x01,
        SkipMetadata = 0x02,
        PageSize = 0x04,
        PagingState = 0x08,
        SerialConsistency = 0x10,
        DefaultTimestamp = 0x20,
        Names = 0x40,

        // Only in v5 and later, where the flags take four bytes.
        Keyspace = 0x80,
        NowInSeconds = 0x100,
    }

    public ConsistencyLevel Consistency { get; private set; }

    public bool SkipMetadata { get; private set; }

    /// <summary>The page size in rows. 0 if the client sent none, or a value that is not positive.</summary>
    public int PageSize { get; private set; }

    public ReadOnlyMemory<byte>? PagingState { get; private set; }

    public ConsistencyLevel? SerialConsistency { get; private set; }

    /// <summary>The client-side timestamp for the statement's writes, in microseconds.</summary>
    public long? DefaultTimestamp { get; private set; }

    /// <summary>The keyspace for unqualified names. Null to use the connection's.</summary>
    public string? Keyspace { get; private set; }

    /// <summary>The current time for evaluating TTLs, if the client overrides this node's clock.</summary>
    public int? NowInSeconds { get; private set; }

    /// <summary>The result metadata id (<see cref="ColumnSpecs.Id"/>) that the client sent in a v5 EXECUTE.</summary>
    public ReadOnlyMemory<byte>? KnownColumns { get; set; }

    /// <summary>The names of the bound values, in order. Empty if the values are positional.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Names => _names;

    public void Clear()
    {
        _names.Clear();
        Consistency = ConsistencyLevel.One;
        SkipMetadata = false;
        PageSize = 0;
        PagingState = null;
        SerialConsistency = null;
        DefaultTimestamp = null;
        Keyspace = null;
        NowInSeconds = null;
        KnownColumns = null;
    }

    /// <summary>Reads the parameters and appends the values.</summary>
    /// <exception cref="MalformedDataException">The parameters violate the protocol.</exception>
    public void Read(ref BodyReader reader, BoundValues values, byte version)
    {
        Consistency = ConsistencyCode.Read(ref reader);
        var flags = ReadFlags(ref reader, version);
        if ((flags & Flag.Values) != 0)
        {
            ReadValues(ref reader, values, (flags & Flag.Names) != 0);
        }

        SkipMetadata = (flags & Flag.SkipMetadata) != 0;
        PageSize = (flags & Flag.PageSize) != 0 ? Math.Max(0, reader.ReadInt()) : 0;
        PagingState = (flags & Flag.PagingState) != 0 ? reader.ReadBytes() : null;
        ReadRest(ref reader, flags);
    }

    /// <summary>Reads the end of a BATCH message: the consistency level, the flags and the optional fields.</summary>
    /// <exception cref="MalformedDataException">The parameters violate the protocol.</exception>
    public void ReadOfBatch(ref BodyReader reader, byte version)
    {
        Consistency = ConsistencyCode.Read(ref reader);
        var flags = ReadFlags(ref reader, version);
        if ((flags & Flag.Names) != 0)
        {
            throw new MalformedDataException("Named values in a BATCH message cannot be used: the protocol has no place for the names (CASSANDRA-10246)");
        }

        ReadRest(ref reader, flags);
    }

    /// <summary>Reads a list of unnamed values: a [short] count, then each [value].</summary>
    public static void ReadPositionalValues(ref BodyReader reader, BoundValues values)
    {
        var count = reader.ReadCount(bytesEach: 4);
        for (var i = 0; i < count; i++)
        {
            ReadValue(ref reader, values);
        }
    }

    private void ReadValues(ref BodyReader reader, BoundValues values, bool named)
    {
        if (!named)
        {
            ReadPositionalValues(ref reader, values);
            return;
        }

        var count = reader.ReadCount(bytesEach: 6);
        for (var i = 0; i < count; i++)
        {
            _names.Add(reader.ReadStringBytes());
            ReadValue(ref reader, values);
        }
    }

    private static void ReadValue(ref BodyReader reader, BoundValues values)
    {
        var length = reader.ReadValue(out var bytes);
        switch (length)
        {
            case -1:
                values.AddNull();
                break;
            case -2:
                values.AddUnset();
                break;
            default:
                values.Add(bytes);
                break;
        }
    }

    private static Flag ReadFlags(ref BodyReader reader, byte version) =>
        version == ProtocolVersions.V4 ? (Flag)(reader.ReadByte() & 0x7F) : (Flag)reader.ReadInt();

    private void ReadRest(ref BodyReader reader, Flag flags)
    {
        if ((flags & Flag.SerialConsistency) != 0)
        {
            SerialConsistency = ConsistencyCode.Read(ref reader);
        }

        if ((flags & Flag.DefaultTimestamp) != 0)
        {
            var timestamp = reader.ReadLong();

            // The minimum value is reserved to mean "no timestamp".
            DefaultTimestamp = timestamp > long.MinValue
                ? timestamp
                : throw new MalformedDataException($"A timestamp must be greater than {long.MinValue}");
        }

        Keyspace = (flags & Flag.Keyspace) != 0 ? reader.ReadString() : null;
        NowInSeconds = (flags & Flag.NowInSeconds) != 0 ? reader.ReadInt() : null;
    }
}
