using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace Coterie.WebConsole.Api;

/// <summary>
/// Generates the OpenAPI document's JSON schemas from the response types, so that the two cannot differ. Each type is defined once, under
/// its name, and referenced everywhere else.
/// </summary>
internal static class OpenApiSchemas
{
    private const string TypeName = "title";
    private const string Place = "#/components/schemas/";

    private static readonly JsonSchemaExporterOptions Options = new() { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Finish };

    /// <summary>Returns the type's schema, with nested types inline until <see cref="TakeFrom"/> extracts them.</summary>
    public static JsonNode Of(JsonTypeInfo type)
    {
        var schema = type.GetJsonSchemaAsNode(Options);
        Complete(schema, schema);
        return schema;
    }

    /// <summary>Extracts the named types from the operations' descriptions, and replaces them with references.</summary>
    /// <returns>The types by name.</returns>
    public static JsonObject TakeFrom(JsonObject paths)
    {
        var types = new JsonObject();
        Take(paths, types);
        return types;
    }

    private static void Take(JsonNode node, JsonObject types) => ReplaceParts(node, part =>
    {
        Take(part, types);
        return ReferenceTo(part, types);
    });

    /// <summary>
    /// Inlines the exporter's references to unnamed schemas, such as lists. They are relative to one response's schema, so they would not
    /// resolve in the whole document.
    /// </summary>
    private static void Complete(JsonNode root, JsonNode node) => ReplaceParts(node, part =>
    {
        var whole = part is JsonObject && part["$ref"] is JsonValue reference ? At(root, (string)reference!).DeepClone() : null;
        Complete(root, whole ?? part);
        return whole;
    });

    private static JsonNode At(JsonNode root, string reference) => reference.Split('/').Skip(1).Aggregate(root, static (node, key) =>

        // For a nullable type, the schema is the first of the two anyOf alternatives.
        (node[key] ?? node["anyOf"]![0]![key])!);

    /// <param name="replacement">Returns the replacement for a child node, or null to keep it.</param>
    private static void ReplaceParts(JsonNode node, Func<JsonNode, JsonNode?> replacement)
    {
        if (node is JsonObject named)
        {
            foreach (var (key, part) in named.ToList())
            {
                if (part is not null && replacement(part) is { } other)
                {
                    named[key] = other;
                }
            }
        }
        else if (node is JsonArray list)
        {
            for (var i = 0; i < list.Count; i++)
            {
                if (list[i] is { } part && replacement(part) is { } other)
                {
                    list[i] = other;
                }
            }
        }
    }

    /// <summary>Adds a named type to <paramref name="types"/> and returns a reference to it; null for any other node.</summary>
    private static JsonObject? ReferenceTo(JsonNode part, JsonObject types)
    {
        if (part is not JsonObject schema || schema[TypeName] is not JsonValue title)
        {
            return null;
        }

        var name = (string)title!;
        if (schema.Count > 1 && types[name] is { } known && !JsonNode.DeepEquals(known, schema))
        {
            throw new InvalidOperationException($"two types of the API are called {name}");
        }

        if (schema.Count > 1 && !types.ContainsKey(name))
        {
            types[name] = schema.DeepClone();
        }

        return new JsonObject { ["$ref"] = Place + name };
    }

    /// <summary>Tags an object's schema with its type name. Also adds null to a nullable value's anyOf schema, since the exporter leaves it out.</summary>
    private static JsonNode Finish(JsonSchemaExporterContext context, JsonNode schema)
    {
        var value = Nullable.GetUnderlyingType(context.TypeInfo.Type);
        var mayBeNull = value is not null || context.PropertyInfo?.IsGetNullable == true;
        if (context.TypeInfo.Kind != JsonTypeInfoKind.Object)
        {
            if (mayBeNull && schema["anyOf"] is JsonArray forms)
            {
                forms.Add(Null());
            }

            if (context.PropertyInfo?.AttributeProvider is PropertyInfo property)
            {
                AllowNullTexts(schema, new NullabilityInfoContext().Create(property));
            }

            return schema;
        }

        // For a repeated type, the exporter emits only a reference. Such a schema needs just the type name, without the properties.
        var type = new JsonObject { [TypeName] = (value ?? context.TypeInfo.Type).Name };
        if (schema["$ref"] is null)
        {
            type["type"] = "object";
            foreach (var (key, part) in schema.AsObject().Where(static one => one.Key != "type"))
            {
                type[key] = part?.DeepClone();
            }
        }

        return mayBeNull ? new JsonObject { ["anyOf"] = new JsonArray(type, Null()) } : type;
    }

    /// <summary>Adds null to the texts of a list that can have it, at any depth. The exporter does not see that.</summary>
    private static void AllowNullTexts(JsonNode schema, NullabilityInfo list)
    {
        if (list.GenericTypeArguments is [var item] && schema is JsonObject && schema["items"] is JsonObject items)
        {
            if (item.Type == typeof(string) && item.ReadState == NullabilityState.Nullable)
            {
                items["type"] = new JsonArray("string", "null");
            }

            AllowNullTexts(items, item);
        }
    }

    private static JsonObject Null() => new() { ["type"] = "null" };
}
