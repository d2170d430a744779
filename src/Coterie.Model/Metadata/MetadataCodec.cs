using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Deletes;
using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>
/// Serializes metadata changes and whole metadata for disk and network. The encoding is canonical: equal values have equal bytes, and no
/// other encoding is accepted. The first byte is the version. A kind of change is never proposed below the format level that introduced it.
/// See <c>docs/formats.md</c>; golden tests pin the bytes.
/// </summary>
public static class MetadataCodec
{
    private const byte Version = 1;

    /// <summary>The encoding version of whole metadata from format level 1: adds the level.</summary>
    private const byte VersionWithLevel = 2;

    /// <summary>The encoding version from format level 4: adds dropped columns and user-defined types.</summary>
    private const byte VersionWithAlterations = 3;

    /// <summary>The encoding version from format level 6: adds roles at the end.</summary>
    private const byte VersionWithRoles = 4;

    /// <summary>The encoding version from format level 7: adds the ring state and dropped keyspaces after the roles.</summary>
    private const byte VersionWithRing = 5;

    /// <summary>The encoding version from format level 10: adds the retired table ids, the last reset of floors and the names.</summary>
    private const byte VersionWithReset = 6;

    /// <summary>The encoding version from format level 11: adds the departing members.</summary>
    private const byte VersionWithDeparting = 7;

    /// <summary>The encoding version from format level 12: adds the last rollback.</summary>
    private const byte VersionWithRollback = 8;

    /// <summary>The encoding version from format level 13: adds the records of lost copies.</summary>
    private const byte VersionWithLosses = 9;
    private const int NameBytesMax = 65_536;
    private const int LeastNodeBytes = 45;
    private const int LeastKeyspaceBytes = 14;

    private enum ChangeKind : byte
    {
        FormCluster = 1,
        CreateKeyspace = 2,
        DropKeyspace = 3,
        CreateTable = 4,
        DropTable = 5,
        TruncateTable = 6,
        AlterKeyspace = 7,

        // Since level 1.
        RaiseFormatLevel = 8,
        FormClusterAtLevel = 9,

        // Since level 2.
        ChangeAddresses = 10,

        // Since level 4.
        AlterTable = 11,
        CreateType = 12,
        AlterType = 13,
        DropType = 14,
        CreateIndex = 15,
        DropIndex = 16,

        // Since level 6.
        ChangeRoles = 17,

        // Since level 7.
        ChangeMembership = 18,
        DropAt = 19,
        ReplaceTable = 20,
        ChangeDropped = 21,

        // Since level 8.
        ChangeItemTable = 22,

        // Since level 10.
        ResetFloors = 23,

        // Since level 11.
        BreakFeeds = 24,

        // Since level 12.
        RecordRollback = 25,

        // Since level 13.
        RaiseFactor = 26,
        ChangeLosses = 27,
    }

    public static byte[] Encode(MetadataChange change)
    {
        var writer = new ArrayBufferWriter<byte>();
        writer.WriteByte(Version);
        if (change is DroppingChange { DroppedAt: { } droppedAt })
        {
            writer.WriteByte((byte)ChangeKind.DropAt);
            writer.WriteInt64(droppedAt.ToUnixTimeMilliseconds());
        }

        switch (change)
        {
            case FormCluster form:
                WriteFormCluster(writer, form);
                break;
            case RaiseFormatLevel raise:
                writer.WriteByte((byte)ChangeKind.RaiseFormatLevel);
                writer.WriteUInt16(raise.Level.Number);
                break;
            case ResetFloors reset:
                writer.WriteByte((byte)ChangeKind.ResetFloors);
                writer.WriteInt64(reset.Floor.Milliseconds);
                break;
            case BreakFeeds rollback:
                writer.WriteByte((byte)ChangeKind.BreakFeeds);
                rollback.Write(writer);
                break;
            case RecordRollback record:
                writer.WriteByte((byte)ChangeKind.RecordRollback);
                record.Rollback.Write(writer);
                break;
            case ChangeLosses losses:
                writer.WriteByte((byte)ChangeKind.ChangeLosses);
                RangeLoss.WriteAll(writer, losses.Added);
                RangeLoss.WriteAll(writer, losses.Ended);
                break;
            case ChangeAddresses moved:
                writer.WriteByte((byte)ChangeKind.ChangeAddresses);
                writer.WriteGuid(moved.Node.Value);
                writer.WriteEndPoint(moved.PeerAddress);
                writer.WriteEndPoint(moved.CqlAddress);
                writer.WriteEndPoint(moved.AdminAddress);
                writer.WriteTrailingName(moved.Name);
                break;
            case CreateKeyspace create:
                writer.WriteByte((byte)ChangeKind.CreateKeyspace);
                writer.WriteBoolean(create.IfNotExists);
                SchemaCodec.WriteKeyspace(writer, create.Keyspace);
                break;
            case AlterKeyspace alter:
                writer.WriteByte((byte)ChangeKind.AlterKeyspace);
                SchemaCodec.WriteAlteration(writer, alter);
                break;
            case RaiseFactor raise:
                writer.WriteByte((byte)ChangeKind.RaiseFactor);
                writer.WriteString(raise.Keyspace);
                writer.WriteString(raise.Datacenter);
                break;
            case DropKeyspace drop:
                writer.WriteByte((byte)ChangeKind.DropKeyspace);
                writer.WriteBoolean(drop.IfExists);
                writer.WriteString(drop.Name);
                break;
            case CreateTable create:
                writer.WriteByte((byte)ChangeKind.CreateTable);
                writer.WriteBoolean(create.IfNotExists);
                SchemaCodec.WriteTable(writer, create.Table);
                break;
            case AlterTable alter:
                writer.WriteByte((byte)ChangeKind.AlterTable);
                AlterationCodec.Write(writer, alter);
                break;
            case ChangeItemTable items:
                writer.WriteByte((byte)ChangeKind.ChangeItemTable);
                ItemTableCodec.Write(writer, items);
                break;
            case CreateType create:
                writer.WriteByte((byte)ChangeKind.CreateType);
                writer.WriteBoolean(create.IfNotExists);
                writer.WriteString(create.Type.Definition);
                break;
            case AlterType alter:
                writer.WriteByte((byte)ChangeKind.AlterType);
                TypeAlterationCodec.Write(writer, alter);
                break;
            case DropType drop:
                writer.WriteByte((byte)ChangeKind.DropType);
                writer.WriteBoolean(drop.IfExists);
                writer.WriteString(drop.Keyspace);
                writer.WriteString(drop.Name);
                break;
            case CreateIndex create:
                writer.WriteByte((byte)ChangeKind.CreateIndex);
                writer.WriteBoolean(create.IfNotExists);
                writer.WriteString(create.Keyspace);
                writer.WriteString(create.Table);
                IndexCodec.Write(writer, create.Index);
                break;
            case DropIndex drop:
                writer.WriteByte((byte)ChangeKind.DropIndex);
                writer.WriteBoolean(drop.IfExists);
                writer.WriteString(drop.Keyspace);
                writer.WriteString(drop.Name);
                break;
            case DropTable drop:
                writer.WriteByte((byte)ChangeKind.DropTable);
                writer.WriteBoolean(drop.IfExists);
                writer.WriteString(drop.Keyspace);
                writer.WriteString(drop.Name);
                break;
            case TruncateTable truncate:
                writer.WriteByte((byte)ChangeKind.TruncateTable);
                writer.WriteString(truncate.Keyspace);
                writer.WriteString(truncate.Name);
                break;
            case ReplaceTable replace:
                writer.WriteByte((byte)ChangeKind.ReplaceTable);
                writer.WriteString(replace.Keyspace);
                writer.WriteString(replace.Name);
                writer.WriteString(replace.By);
                break;
            case DropChange drop:
                writer.WriteByte((byte)ChangeKind.ChangeDropped);
                DropCodec.Write(writer, drop);
                break;
            case RoleChange role:
                writer.WriteByte((byte)ChangeKind.ChangeRoles);
                RoleChangeCodec.Write(writer, role);
                break;
            case MembershipChange membership:
                writer.WriteByte((byte)ChangeKind.ChangeMembership);
                MembershipCodec.Write(writer, membership);
                break;
            default:
                throw new ArgumentException($"Unknown metadata change {change.GetType().Name}.", nameof(change));
        }

        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Whether an encoded metadata change is a role change.</summary>
    internal static bool IsRoleChange(ReadOnlySpan<byte> change) => change.Length > 1 && change[1] == (byte)ChangeKind.ChangeRoles;

    /// <exception cref="MalformedDataException">The bytes are not a valid change, or have an unknown version or kind.</exception>
    public static MetadataChange DecodeChange(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, Limits.MetadataChangeBytesMax, "metadata change");
        var change = ReadChange(ref reader, (ChangeKind)reader.ReadByte());
        reader.ExpectEnd("metadata change");
        return change;
    }

    private static MetadataChange ReadChange(ref ByteReader reader, ChangeKind kind) => kind switch
    {
        ChangeKind.FormCluster => ReadFormCluster(ref reader),
        ChangeKind.FormClusterAtLevel => ReadFormClusterAtLevel(ref reader),
        ChangeKind.RaiseFormatLevel => new RaiseFormatLevel(ReadLevel(ref reader)),
        ChangeKind.ResetFloors => new ResetFloors(ReadFloor(ref reader)),
        ChangeKind.BreakFeeds => BreakFeeds.Read(ref reader),
        ChangeKind.RecordRollback => new RecordRollback(Rollback.Read(ref reader)),
        ChangeKind.ChangeLosses => new ChangeLosses(RangeLoss.ReadAll(ref reader), RangeLoss.ReadAll(ref reader)),
        ChangeKind.ChangeAddresses => new ChangeAddresses(
            new NodeId(reader.ReadGuid()), reader.ReadEndPoint("peer address"), reader.ReadEndPoint("CQL address"), reader.ReadEndPoint("admin address"))
        {
            Name = reader.ReadTrailingName(),
        },
        ChangeKind.CreateKeyspace => ReadCreateKeyspace(ref reader),
        ChangeKind.AlterKeyspace => SchemaCodec.ReadAlteration(ref reader),
        ChangeKind.RaiseFactor => new RaiseFactor(
            reader.ReadString(NameBytesMax, "keyspace name"), reader.ReadString(NameBytesMax, "data centre")),
        ChangeKind.CreateTable => ReadCreateTable(ref reader),
        ChangeKind.AlterTable => AlterationCodec.Read(ref reader),
        ChangeKind.ChangeItemTable => ItemTableCodec.ReadChange(ref reader),
        ChangeKind.CreateType => ReadCreateType(ref reader),
        ChangeKind.AlterType => TypeAlterationCodec.Read(ref reader),
        ChangeKind.DropType => ReadDropType(ref reader),
        ChangeKind.CreateIndex => IndexCodec.ReadCreate(ref reader),
        ChangeKind.DropIndex => IndexCodec.ReadDrop(ref reader),
        ChangeKind.ChangeRoles => RoleChangeCodec.Read(ref reader),
        ChangeKind.ChangeMembership => MembershipCodec.Read(ref reader),
        ChangeKind.ChangeDropped => DropCodec.Read(ref reader),
        ChangeKind.DropAt => ReadDropAt(ref reader),
        _ => ReadDropping(ref reader, kind),
    };

    private static CreationTime ReadFloor(ref ByteReader reader) => new(reader.ReadTime().ToUnixTimeMilliseconds());

    private static DroppingChange ReadDropAt(ref ByteReader reader)
    {
        var droppedAt = reader.ReadTime();
        return ReadDropping(ref reader, (ChangeKind)reader.ReadByte()) with { DroppedAt = droppedAt };
    }

    private static DroppingChange ReadDropping(ref ByteReader reader, ChangeKind kind) => kind switch
    {
        ChangeKind.DropKeyspace => ReadDropKeyspace(ref reader),
        ChangeKind.DropTable => ReadDropTable(ref reader),
        ChangeKind.TruncateTable => new TruncateTable(reader.ReadString(NameBytesMax, "keyspace name"), reader.ReadString(NameBytesMax, "table name")),
        ChangeKind.ReplaceTable => new ReplaceTable(
            reader.ReadString(NameBytesMax, "keyspace name"), reader.ReadString(NameBytesMax, "table name"), reader.ReadString(NameBytesMax, "name of the other table")),
        _ => throw new MalformedDataException($"metadata change: kind {(byte)kind} is not known"),
    };

    public static byte[] Encode(ClusterMetadata metadata)
    {
        var writer = new ArrayBufferWriter<byte>();
        var hasLevel = metadata.FormatLevel > FormatLevel.Zero;
        var canAlter = metadata.FormatLevel >= AlterTable.Since;
        var version = VersionAt(metadata.FormatLevel);
        writer.WriteByte(version);
        if (hasLevel)
        {
            writer.WriteUInt16(metadata.FormatLevel.Number);
        }

        writer.WriteInt64(metadata.Epoch.Value);
        writer.WriteGuid(metadata.ClusterId.Value);
        writer.WriteString(metadata.ClusterName);
        WriteNodes(writer, [.. metadata.Nodes.Values]);
        writer.WriteInt32(metadata.Voters.Length);
        foreach (var voter in metadata.Voters)
        {
            writer.WriteEndPoint(voter);
        }

        writer.WriteInt32(metadata.Keyspaces.Count);
        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            SchemaCodec.WriteKeyspace(writer, keyspace, canAlter: canAlter);
        }

        writer.WriteUInt32(metadata.NextStorageId);
        if (version >= VersionWithRoles)
        {
            RoleCodec.WriteRoles(writer, metadata.Roles);
        }

        if (version >= VersionWithRing)
        {
            MembershipCodec.WriteRing(writer, metadata.Ring);
            DropCodec.WriteKeyspaces(writer, metadata.DroppedKeyspaces);
        }

        if (version >= VersionWithDeparting)
        {
            MembershipCodec.WriteNodes(writer, metadata.Ring.Departing);
        }

        if (version >= VersionWithRollback)
        {
            metadata.Rollback.Write(writer);
        }

        if (version >= VersionWithLosses)
        {
            RangeLoss.WriteAll(writer, metadata.Losses);
        }

        // The names come last, because their reader takes all remaining bytes.
        if (version >= VersionWithReset)
        {
            DropCodec.WriteRetiredIds(writer, metadata.RetiredTableIds);
            writer.WriteInt64(metadata.FloorReset.Epoch.Value);
            writer.WriteInt64(metadata.FloorReset.Floor.Milliseconds);
            MemberNameCodec.WriteAll(writer, [.. metadata.Nodes.Values]);
        }

        return writer.WrittenSpan.ToArray();
    }

    /// <exception cref="MalformedDataException">The bytes are not valid cluster metadata, or have an unknown version.</exception>
    public static ClusterMetadata DecodeMetadata(ReadOnlySpan<byte> source)
    {
        var reader = Open(source, Limits.MetadataBytesMax, "cluster metadata", VersionWithLosses);
        var metadata = new ClusterMetadata
        {
            FormatLevel = source[0] == Version ? FormatLevel.Zero : ReadLevel(ref reader),
            Epoch = new Epoch(reader.ReadInt64()),
            ClusterId = new ClusterId(reader.ReadGuid()),
            ClusterName = reader.ReadString(NameBytesMax, "cluster name"),
            Nodes = NodesById(ReadNodes(ref reader)),
            Voters = ReadVoters(ref reader),
            Keyspaces = ReadKeyspaces(ref reader, canAlter: source[0] >= VersionWithAlterations),
            NextStorageId = reader.ReadUInt32(),
        };
        if (source[0] >= VersionWithRoles)
        {
            metadata = metadata with { Roles = RoleCodec.ReadRoles(ref reader, mayHaveKeys: metadata.FormatLevel >= AccessKey.Since) };
        }

        if (source[0] >= VersionWithRing)
        {
            metadata = metadata with { Ring = MembershipCodec.ReadRing(ref reader), DroppedKeyspaces = DropCodec.ReadKeyspaces(ref reader) };
        }

        if (source[0] >= VersionWithDeparting)
        {
            metadata = metadata with { Ring = metadata.Ring with { Departing = MembershipCodec.ReadNodes(ref reader) } };
        }

        if (source[0] >= VersionWithRollback)
        {
            metadata = metadata with { Rollback = Rollback.Read(ref reader) };
        }

        if (source[0] >= VersionWithLosses)
        {
            metadata = metadata with { Losses = RangeLoss.ReadAll(ref reader) };
        }

        if (source[0] >= VersionWithReset)
        {
            metadata = metadata with { RetiredTableIds = DropCodec.ReadRetiredIds(ref reader) };
            metadata = metadata with { FloorReset = new FloorReset(new Epoch(reader.ReadInt64()), ReadFloor(ref reader)) };
            metadata = metadata with { Nodes = NodesById(MemberNameCodec.ReadAll(ref reader, [.. metadata.Nodes.Values])) };
        }

        reader.ExpectEnd("cluster metadata");
        return source[0] == VersionAt(metadata.FormatLevel)
            ? metadata
            : throw new MalformedDataException($"cluster metadata: version {source[0]} is not that of format level {metadata.FormatLevel}");
    }

    /// <summary>Writes one node's description, as used in the metadata and, before bootstrap, in the Hello message.</summary>
    public static void WriteNode(IBufferWriter<byte> writer, NodeInfo node)
    {
        writer.WriteGuid(node.Id.Value);
        writer.WriteEndPoint(node.PeerAddress);
        writer.WriteEndPoint(node.CqlAddress);
        writer.WriteEndPoint(node.AdminAddress);
        writer.WriteString(node.Datacenter);
        writer.WriteString(node.Rack);
        writer.WriteInt32(node.Tokens.Length);
        foreach (var token in node.Tokens)
        {
            writer.WriteInt64(token.Value);
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid node description.</exception>
    public static NodeInfo ReadNode(ref ByteReader reader)
    {
        var id = new NodeId(reader.ReadGuid());
        var peer = reader.ReadEndPoint("peer address");
        var cql = reader.ReadEndPoint("CQL address");
        var admin = reader.ReadEndPoint("admin address");
        var datacenter = reader.ReadString(NameBytesMax, "data centre");
        var rack = reader.ReadString(NameBytesMax, "rack");
        var tokens = new Token[reader.ReadCount(Limits.TokensPerNode, 8, "tokens")];
        for (var i = 0; i < tokens.Length; i++)
        {
            tokens[i] = new Token(reader.ReadInt64());
        }

        return new NodeInfo(id, peer, cql, admin, datacenter, rack, [.. tokens]);
    }

    private static byte VersionAt(FormatLevel level) =>
        level >= RangeLoss.Since ? VersionWithLosses
            : level >= RecordRollback.Since ? VersionWithRollback
            : level >= FinishLeaving.Level ? VersionWithDeparting
            : level >= ResetFloors.Since ? VersionWithReset
            : level >= MembershipChange.Since ? VersionWithRing
            : level >= RoleChange.Since ? VersionWithRoles
            : level >= AlterTable.Since ? VersionWithAlterations
            : level > FormatLevel.Zero ? VersionWithLevel
            : Version;

    private static ByteReader Open(ReadOnlySpan<byte> source, int most, string what, byte newest = Version)
    {
        if (source.Length > most)
        {
            throw new MalformedDataException($"{what}: {source.Length} bytes, more than {most}");
        }

        var reader = new ByteReader(source);
        var version = reader.ReadByte();
        return version >= Version && version <= newest ? reader : throw new MalformedDataException($"{what}: version {version} is not known");
    }

    private static void WriteFormCluster(IBufferWriter<byte> writer, FormCluster form)
    {
        var hasLevel = form.FormatLevel > FormatLevel.Zero;
        writer.WriteByte((byte)(hasLevel ? ChangeKind.FormClusterAtLevel : ChangeKind.FormCluster));
        if (hasLevel)
        {
            writer.WriteUInt16(form.FormatLevel.Number);
        }

        writer.WriteGuid(form.ClusterId.Value);
        writer.WriteString(form.ClusterName);
        WriteNodes(writer, form.Nodes);
        MemberNameCodec.WriteAll(writer, form.Nodes);
    }

    private static FormCluster ReadFormClusterAtLevel(ref ByteReader reader)
    {
        var level = ReadLevel(ref reader);
        var form = ReadFormCluster(ref reader) with { FormatLevel = level };
        return level < MemberName.Since ? form : form with { Nodes = MemberNameCodec.ReadAll(ref reader, form.Nodes) };
    }

    private static FormatLevel ReadLevel(ref ByteReader reader)
    {
        var level = new FormatLevel(reader.ReadUInt16());
        return level > FormatLevel.Zero ? level : throw new MalformedDataException("format level: 0 is not written");
    }

    private static FormCluster ReadFormCluster(ref ByteReader reader)
    {
        var id = new ClusterId(reader.ReadGuid());
        var name = reader.ReadString(NameBytesMax, "cluster name");
        return new FormCluster(id, name, ReadNodes(ref reader));
    }

    private static CreateKeyspace ReadCreateKeyspace(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        return new CreateKeyspace(SchemaCodec.ReadKeyspace(ref reader), ifNotExists);
    }

    private static DropKeyspace ReadDropKeyspace(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        return new DropKeyspace(reader.ReadString(NameBytesMax, "keyspace name"), ifExists);
    }

    private static CreateTable ReadCreateTable(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        return new CreateTable(SchemaCodec.ReadTable(ref reader), ifNotExists);
    }

    private static CreateType ReadCreateType(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        return new CreateType(SchemaCodec.ReadUserType(ref reader), ifNotExists);
    }

    private static DropType ReadDropType(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var keyspace = reader.ReadString(NameBytesMax, "keyspace name");
        return new DropType(keyspace, reader.ReadString(NameBytesMax, "type name"), ifExists);
    }

    private static DropTable ReadDropTable(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var keyspace = reader.ReadString(NameBytesMax, "keyspace name");
        return new DropTable(keyspace, reader.ReadString(NameBytesMax, "table name"), ifExists);
    }

    private static void WriteNodes(IBufferWriter<byte> writer, ImmutableArray<NodeInfo> nodes)
    {
        writer.WriteInt32(nodes.Length);
        foreach (var node in nodes)
        {
            WriteNode(writer, node);
        }
    }

    private static ImmutableArray<NodeInfo> ReadNodes(ref ByteReader reader)
    {
        var nodes = new NodeInfo[reader.ReadCount(Limits.NodesMax, LeastNodeBytes, "nodes")];
        for (var i = 0; i < nodes.Length; i++)
        {
            nodes[i] = ReadNode(ref reader);
        }

        return [.. nodes];
    }

    private static ImmutableSortedDictionary<NodeId, NodeInfo> NodesById(ImmutableArray<NodeInfo> nodes)
    {
        for (var i = 1; i < nodes.Length; i++)
        {
            if (nodes[i - 1].Id.CompareTo(nodes[i].Id) >= 0)
            {
                throw new MalformedDataException("nodes: not in ascending order");
            }
        }

        return nodes.ToImmutableSortedDictionary(node => node.Id, node => node);
    }

    private static ImmutableArray<IPEndPoint> ReadVoters(ref ByteReader reader)
    {
        var voters = new IPEndPoint[reader.ReadCount(Limits.VotersMax, 7, "voters")];
        for (var i = 0; i < voters.Length; i++)
        {
            voters[i] = reader.ReadEndPoint("voter");
        }

        return [.. voters];
    }

    private static ImmutableSortedDictionary<string, KeyspaceSchema> ReadKeyspaces(ref ByteReader reader, bool canAlter)
    {
        var keyspaces = ImmutableSortedDictionary.CreateBuilder<string, KeyspaceSchema>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.KeyspacesMax, LeastKeyspaceBytes, "keyspaces");
        var last = "";
        for (var i = 0; i < count; i++)
        {
            var keyspace = SchemaCodec.ReadKeyspace(ref reader, canAlter);
            if (string.CompareOrdinal(last, keyspace.Name) >= 0)
            {
                throw new MalformedDataException("keyspaces: not in ascending order");
            }

            last = keyspace.Name;
            keyspaces.Add(last, keyspace);
        }

        return keyspaces.ToImmutable();
    }
}
