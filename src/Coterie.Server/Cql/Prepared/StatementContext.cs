using Coterie.Cql.Plans;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Prepared;

/// <summary>A statement about to be executed: its compiled form, bound values, and the id used in paging states.</summary>
internal readonly record struct StatementContext(CompiledStatement Compiled, PreparedStatement? Prepared, string Text, string? Keyspace, BoundValues Values)
{
    public PreparedId Id => Prepared?.Id ?? PreparedId.Of(Keyspace, Text);

    /// <summary>Whether the response omits column metadata. A v5 client says which metadata it has; a v4 client always gets it after a change.</summary>
    public bool SkipsMetadata(QueryParameters asked) =>
        asked.SkipMetadata && (asked.KnownColumns is null ? Prepared is { AlwaysSendsMetadata: false } : !HasOtherColumns(asked));

    /// <summary>Whether the client sent a result metadata id that differs from the statement's current one.</summary>
    public bool HasOtherColumns(QueryParameters asked) => asked.KnownColumns is { } known && !known.Span.SequenceEqual(Compiled.Columns!.Id);
}
