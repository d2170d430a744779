using Coterie.Cql.Plans;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Prepared;

/// <summary>
/// A prepared statement. It survives schema changes: the plan is recompiled, and the metadata that clients received earlier determines what
/// they may still assume.
/// </summary>
/// <remarks>
/// Protocol v4 cannot notify a client that the result columns have changed since it prepared (CASSANDRA-10786), and the server does not
/// know when each client prepared. So once the columns change, results always include their metadata. Once the bind markers change,
/// executions fail with Unprepared until a client prepares again; otherwise values of the old types would be read as the new.
/// </remarks>
internal sealed class PreparedStatement(PreparedId id, string? keyspace, string text, CompiledStatement compiled)
{
    private volatile CompiledStatement _compiled = compiled;
    private volatile ColumnSpecs _sentMarkers = compiled.Markers;
    private readonly ColumnSpecs? _firstColumns = compiled.Columns;
    private volatile bool _columnsChanged;

    public PreparedId Id { get; } = id;

    public string? Keyspace { get; } = keyspace;

    public string Text { get; } = text;

    /// <summary>The statement's size for the cache's byte limit.</summary>
    public long Bytes { get; } = (2L * text.Length) + compiled.ExtraBytes;

    /// <summary>The reference bit of second-chance eviction: set on use, cleared by the eviction scan.</summary>
    public volatile bool WasUsed = true;

    /// <summary>Whether results must include their metadata even if the client asked to skip it.</summary>
    public bool AlwaysSendsMetadata => _columnsChanged;

    /// <summary>The current plan, or null if its bind markers differ from those last sent to a client.</summary>
    public CompiledStatement? ForExecution(StatementCompiler compiler)
    {
        var current = Refresh(compiler);
        return ReferenceEquals(current.Markers, _sentMarkers) || current.Markers.SameAs(_sentMarkers) ? current : null;
    }

    /// <summary>The current plan, for a PREPARE response. Records its bind markers as sent.</summary>
    public CompiledStatement ForPreparation(StatementCompiler compiler)
    {
        var current = Refresh(compiler);
        _sentMarkers = current.Markers;
        return current;
    }

    /// <summary>Notes that clients may have the result columns from before a restart.</summary>
    public void Continue(SavedStatement saved) => _columnsChanged |= saved.Columns != SavedStatement.IdOf(_firstColumns);

    /// <summary>Null unless the statement reads or writes rows. Others are seldom repeated, and may contain a password.</summary>
    public SavedStatement? ToSaved() => _compiled.Plan is SelectPlan or ModificationPlan or BatchPlan
        ? new(Id, Keyspace, Text, SavedStatement.IdOf(_sentMarkers), _columnsChanged ? 0 : SavedStatement.IdOf(_firstColumns))
        : null;

    private CompiledStatement Refresh(StatementCompiler compiler)
    {
        var known = _compiled;
        var current = compiler.Refresh(known, Text, Keyspace);
        if (ReferenceEquals(current, known))
        {
            return known;
        }

        if (current.Columns is { } columns && _firstColumns is { } first && !columns.SameAs(first))
        {
            _columnsChanged = true;
        }

        _compiled = current;
        return current;
    }
}
