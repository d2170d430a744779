using System.Text;
using System.Text.Json;
using Coterie.Cql.Plans;
using Coterie.Model.Schema;

namespace Coterie.Cql.Json;

/// <summary>The column values of an INSERT JSON statement.</summary>
internal sealed class JsonObject(Dictionary<string, JsonElement> values)
{
    /// <summary>Returns false if the JSON object does not contain the column.</summary>
    public bool TryGet(string column, out JsonElement value) => values.TryGetValue(column, out value);

    /// <exception cref="CqlInvalidException">The text is not a JSON object, or names an unknown column.</exception>
    public static JsonObject Parse(TableSchema table, ReadOnlySpan<byte> text)
    {
        var json = JsonValues.Parse(Encoding.UTF8.GetString(text));
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new CqlInvalidException($"Could not decode JSON as a map: {json.ValueKind}");
        }

        var values = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (var (name, property) in JsonNames.Of(json, key => table.Column(key) is not null))
        {
            values[name] = table.Column(name) is not null
                ? property.Value
                : throw CqlInvalidException.UnknownName($"JSON values map contains unrecognized column: {Model.Quoted.Of(name)}");
        }

        return new JsonObject(values);
    }
}

/// <summary>A term that extracts one column's value from the object of INSERT JSON.</summary>
internal sealed class JsonColumnTerm(TableSchema table, ColumnSchema column, BoundTerm json, bool leavesOthers) : BoundTerm(column.Type)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        if (json.Evaluate(context, out var text) != ValueState.Set)
        {
            throw new CqlInvalidException("Got null for INSERT JSON values");
        }

        // The JSON is parsed once for all columns.
        var values = context.Values.Once(json, text, read => JsonObject.Parse(table, read));
        if (!values.TryGet(column.Name, out var value))
        {
            return leavesOthers ? ValueState.Unset : ValueState.Null;
        }

        var encoded = JsonValues.Encode(Type, value);
        bytes = encoded;
        return encoded is null ? ValueState.Null : ValueState.Set;
    }
}
