using System.Collections.Immutable;
using System.Text;
using Coterie.Cql.Plans;
using Coterie.Model.Types;

namespace Coterie.Cql.Json;

/// <summary>SELECT JSON: formats the selected values of a row as one JSON object.</summary>
internal sealed class JsonRowTerm(ImmutableArray<(string Name, BoundTerm Term)> columns) : ConstructedTerm(NativeType.Text, [.. columns.Select(static column => column.Term)])
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var total = 0L;
        var json = new StringBuilder("{");
        foreach (var (name, term) in columns)
        {
            json.Append(json.Length == 1 ? "" : ", ");
            JsonText.WriteName(json, name);
            if (Evaluate(term, context, ref total, out var value) == ValueState.Set)
            {
                JsonText.Write(json, term.Type, value);
            }
            else
            {
                json.Append("null");
            }
        }

        bytes = JsonText.ToUtf8(json.Append('}'));
        return ValueState.Set;
    }
}
