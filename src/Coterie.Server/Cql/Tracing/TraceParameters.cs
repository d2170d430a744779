using System.Globalization;
using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Consistency;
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

    /// <summary>Describes a statement for the log: its text without constants and, of the bound values, only the partition key.</summary>
    public static string Describe(in StatementContext statement)
    {
        var (plan, values) = (statement.Compiled.Plan, statement.Values);
        var key = new List<string>();
        foreach (var marker in plan.PartitionKeyMarkers)
        {
            if (marker < values.Count)
            {
                key.Add($"{plan.Markers[marker].Name} = {TextOf(plan.Markers[marker].Type, values, marker)}");
            }
        }

        var text = Cut(MaskedText.Of(statement.Text, Limits.TraceTextMax));
        return key.Count == 0 ? text : $"{text} ({Cut(string.Join(", ", key))})";
    }

    public static string Cut(string text) => text.Length <= Limits.TraceTextMax ? text : $"{text.AsSpan(0, Limits.TraceTextMax)}...";

    private static string TextOf(CqlType type, BoundValues values, int index) => values.State(index) switch
    {
        ValueState.Null => "null",
        ValueState.Set => LoggedValue.Of(type, values.Bytes(index).Span),
        _ => "not set",
    };
}
