using System.Buffers.Binary;
using System.Security.Cryptography;
using Coterie.Cql.Plans;
using Coterie.Model.Reads;
using Coterie.Protocol;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>Encodes the paging state, which is opaque to clients and valid on any node. A MAC keyed by the cluster id covers the state and the table id, so a
/// state that is forged, truncated, or from a dropped table or another cluster is rejected before use. Layout (big endian): version (1), read index (4), rows
/// left (4), has resume point (1), token (8), partition and entry key lengths (2 + 4), both keys, rows taken (4), a statement MAC, which also covers the
/// statement and its values (16), and the table MAC described above (16).</summary>
internal sealed class PagingState
{
    private const byte Version = 4;

    /// <summary>The version of format levels below 9, which is only read. It has only the statement MAC.</summary>
    private const byte VersionOfOneStatement = 3;

    /// <summary>Like version 3, but without the rows-taken field. That count is then 0.</summary>
    private const byte VersionWithoutTaken = 2;
    private const int MacBytes = 16;
    private const int FixedBytes = 1 + 4 + 4 + 1 + 8 + 2 + 4;

    private static readonly BoundValues NoValues = new();

    private readonly byte[] _key;

    public PagingState(ClusterId cluster) =>
        _key = HMACSHA256.HashData(cluster.Value.ToByteArray(bigEndian: true), "coterie paging state"u8);

    /// <param name="table">The table's id, which differs for a later table with the same name.</param>
    public byte[] Write(in PagePosition position, PreparedId statement, BoundValues values, Guid table)
    {
        var after = position.After.GetValueOrDefault();
        var keysEnd = FixedBytes + after.PartitionKey.Length + after.EntryKey.Length;
        var end = keysEnd + sizeof(int);
        var state = new byte[end + MacsBytes(Version)];
        var span = state.AsSpan();
        span[0] = Version;
        BinaryPrimitives.WriteInt32BigEndian(span[1..], position.Command);
        BinaryPrimitives.WriteInt32BigEndian(span[5..], position.Left);
        span[9] = position.After is null ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteInt64BigEndian(span[10..], after.Token.Value);
        BinaryPrimitives.WriteUInt16BigEndian(span[18..], (ushort)after.PartitionKey.Length);
        BinaryPrimitives.WriteInt32BigEndian(span[20..], after.EntryKey.Length);
        after.PartitionKey.Span.CopyTo(span[FixedBytes..]);
        after.EntryKey.Span.CopyTo(span[(FixedBytes + after.PartitionKey.Length)..]);
        BinaryPrimitives.WriteInt32BigEndian(span[keysEnd..], position.Taken);
        Mac(span[..end], statement, values, table).CopyTo(span[end..]);
        Mac(span[..^MacBytes], default, NoValues, table).CopyTo(span[^MacBytes..]);
        return state;
    }

    /// <exception cref="ClientErrorException">The state was not issued by this cluster for this table.</exception>
    public PagePosition Read(ReadOnlySpan<byte> state, PreparedId statement, BoundValues values, Guid table)
    {
        var end = state.Length - MacsBytes(state[0]);
        if (end is < FixedBytes or > FixedBytes + Limits.PartitionKeyBytesMax + Limits.EntryKeyBytesMax + sizeof(int) || state[0] is not (Version or VersionOfOneStatement or VersionWithoutTaken))
        {
            throw Invalid();
        }

        var isOwn = CryptographicOperations.FixedTimeEquals(Mac(state[..end], statement, values, table), state.Slice(end, MacBytes));
        var isValid = state[0] == Version ? CryptographicOperations.FixedTimeEquals(Mac(state[..^MacBytes], default, NoValues, table), state[^MacBytes..]) : isOwn;
        return isValid ? Decode(state[..end]) with { IsForeign = !isOwn } : throw Invalid();
    }

    private static int MacsBytes(byte version) => version == Version ? 2 * MacBytes : MacBytes;

    private static PagePosition Decode(ReadOnlySpan<byte> state)
    {
        var keyLength = BinaryPrimitives.ReadUInt16BigEndian(state[18..]);
        var entryLength = BinaryPrimitives.ReadInt32BigEndian(state[20..]);
        var taken = state[0] == VersionWithoutTaken ? 0 : BinaryPrimitives.ReadInt32BigEndian(state[^sizeof(int)..]);
        state = state[0] == VersionWithoutTaken ? state : state[..^sizeof(int)];
        Check.Request(FixedBytes + keyLength + entryLength == state.Length, "a paging state with a right MAC has right lengths");
        var keys = state[FixedBytes..];
        ResumePoint? after = state[9] == 0
            ? null
            : new ResumePoint(new Token(BinaryPrimitives.ReadInt64BigEndian(state[10..])), keys[..keyLength].ToArray(), keys[keyLength..].ToArray());
        return new PagePosition(BinaryPrimitives.ReadInt32BigEndian(state[1..]), BinaryPrimitives.ReadInt32BigEndian(state[5..]), after) { Taken = taken };
    }

    private ReadOnlySpan<byte> Mac(ReadOnlySpan<byte> state, PreparedId statement, BoundValues values, Guid table)
    {
        using var mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        Span<byte> scratch = stackalloc byte[PreparedId.Size];
        statement.Write(scratch);
        mac.AppendData(scratch);
        table.TryWriteBytes(scratch, bigEndian: true, out _);
        mac.AppendData(scratch);
        for (var i = 0; i < values.Count; i++)
        {
            var value = values.Bytes(i).Span;
            scratch[0] = (byte)values.State(i);
            BinaryPrimitives.WriteInt32BigEndian(scratch[1..], value.Length);
            mac.AppendData(scratch[..5]);
            mac.AppendData(value);
        }

        mac.AppendData(state);
        return mac.GetHashAndReset().AsSpan(0, MacBytes);
    }

    private static ClientErrorException Invalid() => ClientErrorException.Invalid("Invalid value for the paging state: it was not given by this cluster for this table");
}
