using System.Buffers;
using System.Globalization;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Types;
using Coterie.Server.Access;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Tracing;

/// <summary>Builds a trace's parameters, with Cassandra's names. Long texts and long lists of values are truncated.</summary>
internal static class TraceParameters
{
    public static SortedDictionary<string, string> Of(QueryParameters asked, in StatementContext statement)
    {
        var parameters = Of(asked);
        parameters["query"] = Cut(PasswordText.Hide(statement.Text, statement.Compiled.Plan));
        if (asked.PageSize > 0)
        {
            parameters["page_size"] = asked.PageSize.ToString(CultureInfo.InvariantCulture);
        }

        var markers = statement.Compiled.Plan.Markers;
        for (var i = 0; i < Math.Min(Math.Min(markers.Length, statement.Values.Count), Limits.TraceValuesMax); i++)
        {
            parameters[$"bound_var_{i}_{markers[i].Name}"] = Cut(TextOf(markers[i].Type, statement.Values, i));
        }

        return parameters;
    }

    public static SortedDictionary<string, string> Of(QueryParameters asked) => new(StringComparer.Ordinal)
    {
        ["consistency_level"] = ConsistencyLevelNames.Format(asked.Consistency),
        ["serial_consistency_level"] = ConsistencyLevelNames.Format(asked.SerialConsistency ?? ConsistencyLevel.Serial),
    };

    /// <summary>Describes a statement for the log: its text without constants, and the token of a bound partition key.</summary>
    public static string Describe(in StatementContext statement)
    {
        var (markers, values) = (statement.Compiled.Plan.PartitionKeyMarkers, statement.Values);
        var (text, key) = (Cut(MaskedText.Of(statement.Text, Limits.TraceTextMax)), new ArrayBufferWriter<byte>());
        foreach (var marker in markers)
        {
            if (marker >= values.Count || values.State(marker) != ValueState.Set || values.Bytes(marker).Length > ushort.MaxValue)
            {
                return text;
            }

            if (markers.Length == 1)
            {
                key.Write(values.Bytes(marker).Span);
            }
            else
            {
                CompositeKey.WritePart(key, values.Bytes(marker).Span);
            }
        }

        return key.WrittenCount == 0 ? text : $"{text} (token {Partitioner.TokenOf(key.WrittenSpan).Value})";
    }

    public static string Cut(string text) => text.Length <= Limits.TraceTextMax ? text : $"{text.AsSpan(0, Limits.TraceTextMax)}...";

    private static string TextOf(CqlType type, BoundValues values, int index) => values.State(index) switch
    {
        ValueState.Null => "null",
        ValueState.Set => LoggedValue.Of(type, values.Bytes(index).Span),
        _ => "not set",
    };
}
