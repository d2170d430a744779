using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Names types in error messages, as a program or a schema spells them.</summary>
internal static class TypeNames
{
    public static string Of(WireType type) => type switch
    {
        { Dimensions: > 0 } => $"vector<{Of(type.First!)}, {type.Dimensions}>",
        { Custom: { } name } => name,
        { Fields: { } fields } => $"tuple<{string.Join(", ", fields.Select(static field => Of(field.Type)))}>",
        { Second: { } value } => $"map<{Of(type.First!)}, {Of(value)}>",
        { First: { } element } => $"{(type.Id == WireTypeId.Set ? "set" : "list")}<{Of(element)}>",
        { Id: WireTypeId.Varchar } => "text",
        _ => type.Id.ToString().ToLowerInvariant(),
    };

    public static string Of(Type type) => type switch
    {
        { IsArray: true } => $"{Of(type.GetElementType()!)}[]",
        { IsGenericType: true } => $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>",
        { IsEnum: true } => type.Name,
        _ => Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => "bool",
            TypeCode.Int16 => "short",
            TypeCode.Int32 => "int",
            TypeCode.Int64 => "long",
            TypeCode.Single => "float",
            TypeCode.Byte or TypeCode.SByte or TypeCode.Double or TypeCode.Decimal or TypeCode.String => type.Name.ToLowerInvariant(),
            _ => type.Name,
        },
    };
}
