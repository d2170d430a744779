using System.Buffers;
using Coterie.Cluster.Metadata.View;
using Coterie.Cql;
using Coterie.Cql.Plans;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Prepared;

/// <summary>Compiles CQL against the current metadata, and reuses compiled statements until their tables change.</summary>
internal sealed class StatementCompiler(IMetadataView view, ISystemSchema system, IdSource ids, string localDatacenter)
{
    /// <summary>
    /// Compiling an ordinary statement allocates less than this and retains little. Such plans are not charged, because the limits on the
    /// number of requests and prepared statements bound them.
    /// </summary>
    private const long OrdinaryBytes = 64 * 1024;

    /// <summary>The approximate bytes that compiling allocates per term of a dense statement.</summary>
    private const long TermBytes = 1024;

    private static readonly SearchValues<char> TermSeparators = SearchValues.Create(",+-*/%.([:");

    /// <summary>Whether LOCAL_ONE means one replica.</summary>
    public bool IsLocalOneLiteral { get; init; }

    public ReplicaRequirement[] RequirementsOf(KeyspaceSchema keyspace) => Requirements.Of(keyspace, localDatacenter, IsLocalOneLiteral);

    /// <summary>Estimates the bytes that compiling the text allocates. 0 for an ordinary statement.</summary>
    public static long EstimateBytes(string text) => text.Length < OrdinaryBytes ? 0 : TermBytes * TermsIn(text);

    public CompiledStatement Compile(string text, string? keyspace) => Compile(text, keyspace, view.Current);

    /// <summary>Wraps one statement of a batch as a standalone compiled statement.</summary>
    public CompiledStatement Part(ModificationPlan plan, ClusterMetadata metadata) => Describe(plan, metadata, ColumnSpecs.Empty, null, extraBytes: 0);

    /// <summary>Recompiles the statement if its tables have changed. Most calls only compare one reference.</summary>
    public CompiledStatement Refresh(CompiledStatement statement, string text, string? keyspace)
    {
        var current = view.Current;
        if (ReferenceEquals(current, statement.Metadata))
        {
            return statement;
        }

        return IsUnchanged(statement.Plan, current)
            ? Describe(statement.Plan, current, statement.Markers, statement.Columns, statement.ExtraBytes)
            : Compile(text, keyspace, current);
    }

    /// <summary>Estimates the number of terms by counting separators outside string literals.</summary>
    private static int TermsIn(ReadOnlySpan<char> text)
    {
        var (count, isString) = (0, false);
        foreach (var part in text.Split('\''))
        {
            (count, isString) = (count + (isString ? 0 : text[part].CountAny(TermSeparators)), !isString);
        }

        return count;
    }

    private CompiledStatement Compile(string text, string? keyspace, ClusterMetadata metadata)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var plan = CqlCompiler.Compile(text, metadata, system, keyspace, ids);
        var columns = plan is SelectPlan select ? ColumnSpecs.Of(select.Columns) : null;
        return Describe(plan, metadata, ColumnSpecs.Of(plan.Markers), columns, Math.Max(0, GC.GetAllocatedBytesForCurrentThread() - before - OrdinaryBytes));
    }

    private CompiledStatement Describe(Plan plan, ClusterMetadata metadata, ColumnSpecs markers, ColumnSpecs? columns, long extraBytes)
    {
        KeyspaceSchema? keyspace = null;
        if (CompiledStatement.TableOf(plan) is { } table)
        {
            metadata.Keyspaces.TryGetValue(table.Keyspace, out keyspace);
        }

        return new CompiledStatement
        {
            Plan = plan,
            Metadata = metadata,
            Markers = markers,
            Columns = columns,
            ExtraBytes = extraBytes,
            Keyspace = keyspace,
            Requirements = keyspace is null ? [] : RequirementsOf(keyspace),
        };
    }

    private bool IsUnchanged(Plan plan, ClusterMetadata current) => plan switch
    {
        BatchPlan batch => batch.Statements.All(s => IsUnchanged(s.Plan.Table, current)),
        _ => CompiledStatement.TableOf(plan) is { } table && IsUnchanged(table, current),
    };

    private bool IsUnchanged(TableSchema table, ClusterMetadata current) =>
        ReferenceEquals(current.Table(table.Keyspace, table.Name) ?? system.Table(table.Keyspace, table.Name), table);
}
