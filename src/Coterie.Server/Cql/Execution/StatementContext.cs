using Coterie.Cql.Plans;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;

namespace Coterie.Server.Cql.Execution;

/// <summary>One statement about to be executed: what it was compiled to, its identity for paging, and whether its client can do without metadata.</summary>
internal readonly record struct StatementContext(CompiledStatement Compiled, PreparedStatement? Prepared, string Text, string? Keyspace, BoundValues Values)
{
    public PreparedId Id => Prepared?.Id ?? PreparedId.Of(Keyspace, Text);

    /// <summary>Whether the answer leaves out what the client knows of its columns. By protocol v5 it says which it knows; by v4 nobody does.</summary>
    public bool SkipsMetadata(QueryParameters asked) =>
        asked.SkipMetadata && (asked.KnownColumns is null ? Prepared is { AlwaysSendsMetadata: false } : !HasOtherColumns(asked));

    /// <summary>Whether the client knows columns by their id, and others.</summary>
    public bool HasOtherColumns(QueryParameters asked) => asked.KnownColumns is { } known && !known.Span.SequenceEqual(Compiled.Columns!.Id);
}
