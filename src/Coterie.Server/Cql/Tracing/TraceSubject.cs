using Coterie.Cql.Plans;
using Coterie.Server.Access;
using Coterie.Server.Cql.Execution;

namespace Coterie.Server.Cql.Tracing;

/// <summary>What a traced request was about, in few words: requests that do the same have the same.</summary>
/// <param name="Operation">The first word of its statement.</param>
/// <param name="Keyspace">Null: it is about none, or about several.</param>
/// <param name="Table">As the keyspace.</param>
/// <param name="Text">The statement, if its values were sent beside it. Null otherwise: they are not for everybody.</param>
public readonly record struct TraceSubject(string Operation, string? Keyspace, string? Table, string? Text)
{
    /// <summary>Of a request that was refused before anybody knew.</summary>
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

        // There is no word at the beginning if a comment is.
        return new TraceSubject(word.Length > 0 ? word : Unknown.Operation, keyspace, table, plan.Markers.IsEmpty ? null : TraceParameters.Cut(PasswordText.Hide(statement.Text, plan)));
    }
}
