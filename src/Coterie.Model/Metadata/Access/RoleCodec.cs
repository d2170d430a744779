using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Access;

/// <summary>Serializes roles and their settings for <see cref="MetadataCodec"/>. See <c>docs/formats.md</c>.</summary>
internal static class RoleCodec
{
    private const int NameBytesMax = Limits.RoleNameLengthMax * 4;
    private const int HashBytesMax = 1_024;
    private const int LeastRoleBytes = 45;
    private const int LeastGrantBytes = 11;
    private const int LeastKeyBytes = 24;
    private const int KeyIdBytesMax = 128;
    private const int SealedBytesMax = 256;

    /// <summary>A flag in a role's superuser byte: request limits follow the grants.</summary>
    private const int HasLimits = 2;

    /// <summary>A flag in a role's superuser byte: access keys follow the limits.</summary>
    private const int HasKeys = 4;

    /// <summary>A flag in the first byte of role settings: request limits follow at the end.</summary>
    private const int SetsLimits = 16;

    public static void WriteRoles(IBufferWriter<byte> writer, ImmutableSortedDictionary<string, Role> roles)
    {
        writer.WriteInt32(roles.Count);
        foreach (var role in roles.Values)
        {
            writer.WriteString(role.Name);
            writer.WriteGuid(role.Id);
            writer.WriteBoolean(role.CanLogin);
            var hasLimits = role.RequestLimits != RoleLimits.None;
            writer.WriteByte((byte)((role.IsSuperuser ? 1 : 0) | (hasLimits ? HasLimits : 0) | (role.Keys.IsEmpty ? 0 : HasKeys)));
            writer.WriteString(role.PasswordHash ?? "");
            writer.WriteInt64(role.PasswordSetAt.ToUnixTimeMilliseconds());
            writer.WriteInt32(role.MemberOf.Count);
            foreach (var name in role.MemberOf)
            {
                writer.WriteString(name);
            }

            writer.WriteInt32(role.Grants.Count);
            foreach (var (resource, permissions) in role.Grants)
            {
                WriteResource(writer, resource);
                writer.WriteUInt16((ushort)permissions);
            }

            if (hasLimits)
            {
                WriteLimits(writer, role.RequestLimits);
            }

            if (!role.Keys.IsEmpty)
            {
                writer.WriteInt32(role.Keys.Count);
                foreach (var key in role.Keys.Values)
                {
                    WriteKey(writer, key);
                }
            }
        }
    }

    public static ImmutableSortedDictionary<string, Role> ReadRoles(ref ByteReader reader, bool mayHaveKeys)
    {
        var roles = ImmutableSortedDictionary.CreateBuilder<string, Role>(StringComparer.Ordinal);
        var last = "";
        for (var left = reader.ReadCount(Limits.RolesMax, LeastRoleBytes, "roles"); left > 0; left--)
        {
            var role = ReadRole(ref reader, mayHaveKeys);
            CheckAscending(string.CompareOrdinal(last, role.Name));
            last = role.Name;
            roles.Add(last, role);
        }

        var ids = roles.Values.SelectMany(static role => role.Keys.Keys).ToList();
        return ids.Distinct().Count() == ids.Count ? roles.ToImmutable() : throw new MalformedDataException("roles: two have the same access key");
    }

    public static void WriteSettings(IBufferWriter<byte> writer, RoleSettings settings)
    {
        writer.WriteByte((byte)(Flag(settings.CanLogin) | (Flag(settings.IsSuperuser) << 2) | (settings.RequestLimits is null ? 0 : SetsLimits)));
        writer.WriteString(settings.PasswordHash ?? "");
        writer.WriteInt64(settings.SetAt.ToUnixTimeMilliseconds());
        if (settings.RequestLimits is { } limits)
        {
            WriteLimits(writer, limits);
        }

        static int Flag(bool? value) => value switch { null => 0, false => 1, true => 2 };
    }

    public static RoleSettings ReadSettings(ref ByteReader reader)
    {
        var flags = reader.ReadByte();
        var hash = ReadHash(ref reader);
        return flags < 2 * SetsLimits
            ? new RoleSettings(Flag(flags), Flag(flags >> 2), hash, reader.ReadTime()) { RequestLimits = (flags & SetsLimits) != 0 ? ReadLimits(ref reader) : null }
            : throw new MalformedDataException($"settings of a role: flags {flags} are not known");

        static bool? Flag(int value) => (value & 3) switch { 0 => null, 1 => false, 2 => true, _ => throw new MalformedDataException("settings of a role: neither yes nor no") };
    }

    public static void WriteResource(IBufferWriter<byte> writer, Resource resource)
    {
        writer.WriteByte((byte)resource.Kind);
        writer.WriteString(resource.Keyspace);
        writer.WriteString(resource.Name);
    }

    public static Resource ReadResource(ref ByteReader reader)
    {
        var kind = (ResourceKind)reader.ReadByte();
        return Enum.IsDefined(kind)
            ? new Resource(kind, reader.ReadString(NameBytesMax, "name of a keyspace"), reader.ReadString(NameBytesMax, "name of a resource"))
            : throw new MalformedDataException($"a resource of kind {(byte)kind} is not known");
    }

    public static Permissions ReadPermissions(ref ByteReader reader)
    {
        var permissions = (Permissions)reader.ReadUInt16();
        return permissions != Permissions.None && (permissions & ~Permissions.All) == 0 ? permissions : throw new MalformedDataException($"permissions {(ushort)permissions} are not known");
    }

    public static string ReadName(ref ByteReader reader) => reader.ReadString(NameBytesMax, "name of a role");

    public static void WriteKey(IBufferWriter<byte> writer, AccessKey key)
    {
        writer.WriteString(key.Id);
        writer.WriteInt64(key.CreatedAt.ToUnixTimeMilliseconds());
        writer.WriteInt64(key.SealedBy);
        writer.WriteCounted(key.SealedSecret.AsSpan());
    }

    public static AccessKey ReadKey(ref ByteReader reader) =>
        new(ReadKeyId(ref reader), reader.ReadTime(), reader.ReadInt64(), [.. reader.ReadCounted(SealedBytesMax, "sealed secret")]);

    public static string ReadKeyId(ref ByteReader reader) =>
        reader.ReadString(KeyIdBytesMax, "id of an access key") is { Length: > 0 } id ? id : throw new MalformedDataException("an access key without an id");

    private static void WriteLimits(IBufferWriter<byte> writer, RoleLimits limits)
    {
        writer.WriteInt32(limits.RequestsPerSecond);
        writer.WriteInt32(limits.RequestsInFlight);
    }

    private static RoleLimits ReadLimits(ref ByteReader reader)
    {
        return new RoleLimits(Read(ref reader), Read(ref reader));

        static int Read(ref ByteReader reader) =>
            reader.ReadUInt32() is var value && value <= RoleLimits.MaxValue ? (int)value : throw new MalformedDataException($"a limit of {value} is more than there can be");
    }

    private static void CheckAscending(int order)
    {
        if (order >= 0)
        {
            throw new MalformedDataException("roles: not in ascending order");
        }
    }

    private static string? ReadHash(ref ByteReader reader) => reader.ReadString(HashBytesMax, "hash of a password") is { Length: > 0 } hash ? hash : null;

    private static Role ReadRole(ref ByteReader reader, bool mayHaveKeys)
    {
        var role = new Role(ReadName(ref reader), reader.ReadGuid()) { CanLogin = reader.ReadBoolean("login") };
        var flags = reader.ReadByte();
        role = role with
        {
            IsSuperuser = flags < 2 * (mayHaveKeys ? HasKeys : HasLimits) ? (flags & 1) != 0 : throw new MalformedDataException($"role: flags {flags} are not known"),
            PasswordHash = ReadHash(ref reader),
            PasswordSetAt = reader.ReadTime(),
        };
        var member = role.MemberOf.ToBuilder();
        var last = "";
        for (var left = reader.ReadCount(Limits.RolesMax, sizeof(int), "roles of a role"); left > 0; left--)
        {
            var name = ReadName(ref reader);
            CheckAscending(string.CompareOrdinal(last, name));
            last = name;
            member.Add(name);
        }

        var grants = role.Grants.ToBuilder();
        Resource? before = null;
        for (var left = reader.ReadCount(Limits.GrantsMax, LeastGrantBytes, "permissions"); left > 0; left--)
        {
            var resource = ReadResource(ref reader);
            CheckAscending(before?.CompareTo(resource) ?? -1);
            before = resource;
            grants.Add(resource, ReadPermissions(ref reader));
        }

        role = role with { MemberOf = member.ToImmutable(), Grants = grants.ToImmutable() };
        role = (flags & HasLimits) == 0 ? role
            : ReadLimits(ref reader) is var limits && limits != RoleLimits.None ? role with { RequestLimits = limits }
            : throw new MalformedDataException("role: limits that are none");
        return (flags & HasKeys) == 0 ? role : role with { Keys = ReadKeys(ref reader) };
    }

    private static ImmutableSortedDictionary<string, AccessKey> ReadKeys(ref ByteReader reader)
    {
        var keys = ImmutableSortedDictionary.CreateBuilder<string, AccessKey>(StringComparer.Ordinal);
        var last = "";
        for (var left = reader.ReadCount(Limits.AccessKeysMax, LeastKeyBytes, "access keys"); left > 0; left--)
        {
            var key = ReadKey(ref reader);
            CheckAscending(string.CompareOrdinal(last, key.Id));
            last = key.Id;
            keys.Add(last, key);
        }

        return keys.Count > 0 ? keys.ToImmutable() : throw new MalformedDataException("role: access keys that are none");
    }
}
