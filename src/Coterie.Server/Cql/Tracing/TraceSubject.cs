using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Tracing;

/// <summary>A short summary of a traced request. Requests that do the same thing have equal subjects.</summary>
/// <param name="Operation">The first word of the statement.</param>
/// <param name="Keyspace">Null if the request concerns no keyspace, or several.</param>
/// <param name="Table">Null if the request concerns no table, or several.</param>
/// <param name="Text">The statement without its constants, which may be sensitive; null if it has no bind markers.</param>
public readonly record struct TraceSubject(string Operation, string? Keyspace, string? Table, string? Text)
{
    /// <summary>The subject of a request that failed before its statement was known.</summary>
    public static readonly TraceSubject Unknown = new("CQL", null, null, null);

    internal static TraceSubject Of(in StatementContext statement)
    {
        var plan = statement.Compiled.Plan;
        var word = plan is BatchPlan ? "BATCH" : string.Concat(statement.Text.TrimStart().TakeWhile(char.IsAsciiLetter)).ToUpperInvariant();
        var (keyspace, table) = plan switch
        {
            SelectPlan select => (select.Table.Keyspace, select.Table.Name),
            ModificationPlan modification => (modification.Table.Keyspace, modification.Table.Name),
            SchemaPlan schema => (schema.Keyspace, schema.Table),
            _ => (statement.Keyspace, null),
        };

        // The word is empty if the statement starts with a comment.
        var text = plan.Markers.IsEmpty ? null : TraceParameters.Cut(MaskedText.Of(statement.Text, Limits.TraceTextMax));
        return new TraceSubject(word.Length > 0 ? word : Unknown.Operation, keyspace, table, text);
    }
}
