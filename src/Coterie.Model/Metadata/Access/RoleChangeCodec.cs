using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Access;

/// <summary>Serializes role changes, after the kind byte that <see cref="MetadataCodec"/> writes. See <c>docs/formats.md</c>.</summary>
internal static class RoleChangeCodec
{
    private enum Kind : byte
    {
        CreateRole = 1,
        AlterRole = 2,
        DropRole = 3,
        ChangeMembership = 4,
        ChangePermissions = 5,
        MadeBy = 6,

        // Since format level 8.
        AddAccessKey = 7,
        RevokeAccessKey = 8,
    }

    public static void Write(IBufferWriter<byte> writer, RoleChange change)
    {
        switch (change)
        {
            case CreateRole create:
                Begin(writer, Kind.CreateRole, create.IfNotExists);
                writer.WriteString(create.Name);
                writer.WriteGuid(create.Id);
                RoleCodec.WriteSettings(writer, create.Settings);
                break;
            case AlterRole alter:
                Begin(writer, Kind.AlterRole, alter.IfExists);
                writer.WriteString(alter.Name);
                RoleCodec.WriteSettings(writer, alter.Settings);
                break;
            case DropRole drop:
                Begin(writer, Kind.DropRole, drop.IfExists);
                writer.WriteString(drop.Name);
                break;
            case ChangeMembership member:
                Begin(writer, Kind.ChangeMembership, member.IsRevoked);
                writer.WriteString(member.Role);
                writer.WriteString(member.To);
                break;
            case ChangePermissions permissions:
                Begin(writer, Kind.ChangePermissions, permissions.IsRevoked);
                writer.WriteUInt16((ushort)permissions.Permissions);
                RoleCodec.WriteResource(writer, permissions.Resource);
                writer.WriteString(permissions.To);
                break;
            case MadeBy made:
                writer.WriteByte((byte)Kind.MadeBy);
                writer.WriteString(made.Role);
                writer.WriteCounted(MetadataCodec.Encode(made.Change));
                break;
            case AddAccessKey add:
                writer.WriteByte((byte)Kind.AddAccessKey);
                writer.WriteString(add.Role);
                writer.WriteGuid(add.RoleId);
                RoleCodec.WriteKey(writer, add.Key);
                break;
            case RevokeAccessKey revoke:
                writer.WriteByte((byte)Kind.RevokeAccessKey);
                writer.WriteString(revoke.Role);
                writer.WriteString(revoke.Id);
                break;
            default:
                throw new ArgumentException($"Unknown change of roles {change.GetType().Name}.", nameof(change));
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid role change.</exception>
    public static RoleChange Read(ref ByteReader reader)
    {
        var kind = (Kind)reader.ReadByte();
        return kind switch
        {
            Kind.CreateRole => ReadCreate(ref reader),
            Kind.AlterRole => ReadAlter(ref reader),
            Kind.DropRole => ReadDrop(ref reader),
            Kind.ChangeMembership => ReadMembership(ref reader),
            Kind.ChangePermissions => ReadPermissions(ref reader),
            Kind.MadeBy => ReadMadeBy(ref reader),
            Kind.AddAccessKey => new AddAccessKey(RoleCodec.ReadName(ref reader), reader.ReadGuid(), RoleCodec.ReadKey(ref reader)),
            Kind.RevokeAccessKey => new RevokeAccessKey(RoleCodec.ReadName(ref reader), RoleCodec.ReadKeyId(ref reader)),
            _ => throw new MalformedDataException($"change of roles: kind {(byte)kind} is not known"),
        };
    }

    private static void Begin(IBufferWriter<byte> writer, Kind kind, bool flag)
    {
        writer.WriteByte((byte)kind);
        writer.WriteBoolean(flag);
    }

    private static CreateRole ReadCreate(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        var (name, id) = (RoleCodec.ReadName(ref reader), reader.ReadGuid());
        return new CreateRole(name, id, RoleCodec.ReadSettings(ref reader), ifNotExists);
    }

    private static AlterRole ReadAlter(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var name = RoleCodec.ReadName(ref reader);
        return new AlterRole(name, RoleCodec.ReadSettings(ref reader), ifExists);
    }

    private static DropRole ReadDrop(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        return new DropRole(RoleCodec.ReadName(ref reader), ifExists);
    }

    private static ChangeMembership ReadMembership(ref ByteReader reader)
    {
        var isRevoked = reader.ReadBoolean("revoked");
        var role = RoleCodec.ReadName(ref reader);
        return new ChangeMembership(role, RoleCodec.ReadName(ref reader), isRevoked);
    }

    private static ChangePermissions ReadPermissions(ref ByteReader reader)
    {
        var isRevoked = reader.ReadBoolean("revoked");
        var (permissions, resource) = (RoleCodec.ReadPermissions(ref reader), RoleCodec.ReadResource(ref reader));
        return new ChangePermissions(permissions, resource, RoleCodec.ReadName(ref reader), isRevoked);
    }

    /// <summary>Rejects a nested <c>MadeBy</c>, which would allow unbounded recursion while decoding.</summary>
    private static MadeBy ReadMadeBy(ref ByteReader reader)
    {
        var role = RoleCodec.ReadName(ref reader);
        var inner = reader.ReadCounted(Limits.MetadataChangeBytesMax, "metadata change");
        return inner.Length > MadeByAt && inner[MadeByAt] == (byte)Kind.MadeBy && MetadataCodec.IsRoleChange(inner)
            ? throw new MalformedDataException("metadata change: made by one, and by another")
            : new MadeBy(MetadataCodec.DecodeChange(inner), role);
    }

    /// <summary>The offset of the role change's kind, after the version byte and the metadata change's kind.</summary>
    private const int MadeByAt = 2;
}
