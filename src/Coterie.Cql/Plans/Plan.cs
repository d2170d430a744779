using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A statement, parsed and bound against one schema; immutable, shared by all executions until the schema changes.</summary>
public abstract class Plan
{
    /// <summary>The bind markers, in order.</summary>
    public required ImmutableArray<BindMarker> Markers { get; init; }

    /// <summary>For each partition key column, the index of its last bind marker. Drivers route by these. Empty if any such column has no marker.</summary>
    public required ImmutableArray<ushort> PartitionKeyMarkers { get; init; }

    /// <summary>Whether the statement's meaning depends on the session's keyspace.</summary>
    public bool DependsOnUse { get; internal set; }

    /// <exception cref="CqlInvalidException">The client bound more or fewer values than there are markers.</exception>
    public void CheckCount(BoundValues values)
    {
        if (values.Count != Markers.Length)
        {
            throw new CqlInvalidException(
                $"Invalid amount of bind variables: the statement has {Markers.Length} markers, {values.Count} values were bound");
        }
    }
}

/// <summary>One <c>?</c> or <c>:name</c>: its column specification in the Prepared response.</summary>
public sealed record BindMarker(string Keyspace, string Table, string Name, CqlType Type)
{
    /// <summary>The column or part, such as <c>value(l)</c>, that receives the value. Equals <see cref="Name"/> unless the marker is named.</summary>
    public string Receiver { get; init; } = Name;
}

/// <summary>One column of a result.</summary>
public sealed record ResultColumn(string Keyspace, string Table, string Name, CqlType Type);

/// <summary>The timestamp and creation time of a write.</summary>
/// <param name="Timestamp">Used unless the statement says USING TIMESTAMP.</param>
public readonly record struct StampContext(WriteTimestamp Timestamp, CreationTime Created)
{
    /// <summary>True if the table orders writes by server clocks, and the statement gives no timestamp of its own.</summary>
    public bool IsOfClock { get; init; }

    /// <summary>The client's own time, from which TTLs are counted; null to use the mutation's creation time.</summary>
    public int? NowSeconds { get; init; }

    /// <summary>Tells a client's list elements from equal ones that another appends with the same timestamp; 0 if it has no id.</summary>
    public long Writer { get; init; }

    /// <summary>True if the timestamp is that of the batch's USING TIMESTAMP.</summary>
    public bool IsGiven { get; init; }

    /// <summary>True if the client chose the timestamp, and it must be within <see cref="TimestampLimits"/>.</summary>
    public bool IsLimited { get; init; }

    /// <summary>True in a conditional write, whose single timestamp the leader or proposer assigns.</summary>
    public bool IsConditional { get; init; }
}

/// <summary>INSERT, UPDATE, DELETE.</summary>
public abstract class ModificationPlan : Plan
{
    public required TableSchema Table { get; init; }

    /// <summary>Whether it writes only if a condition holds (IF …): then it is executed by a <see cref="ConditionalWrite"/>.</summary>
    public abstract bool IsConditional { get; }

    /// <summary>Whether the statement says USING TIMESTAMP.</summary>
    public abstract bool HasTimestamp { get; }

    /// <summary>Whether USING TIMESTAMP supplies a timestamp with these bound values, i.e. is not unset.</summary>
    public abstract bool GivesTimestamp(BoundValues values);

    /// <summary>
    /// The reads needed before writing, one per partition: to find a list element by index or value, or the stored encodings of a decimal
    /// key. Empty for all other statements, which are blind writes.
    /// </summary>
    public abstract IReadOnlyList<ReadCommand> PriorReads(BoundValues values, long nowSeconds);

    /// <summary>Adds the statement's mutations.</summary>
    /// <param name="prior">The results of <see cref="PriorReads"/>.</param>
    /// <exception cref="CqlInvalidException">The bound values are invalid: wrong count or type, null in a key, or over a limit.</exception>
    public abstract void AppendTo(MutationSet mutations, BoundValues values, in StampContext stamp, IReadOnlyList<PartitionRows> prior);
}

/// <summary>SELECT on a user's table or a system table.</summary>
public abstract class SelectPlan : Plan
{
    public required TableSchema Table { get; init; }

    public required ImmutableArray<ResultColumn> Columns { get; init; }

    /// <summary>
    /// The read commands in result order: one per partition of an IN, or one for a token range. They carry the statement's limits, which
    /// the server lowers to the page size.
    /// </summary>
    /// <param name="mergesReplicas">Whether a row may be put together from the cells of several replicas.</param>
    public abstract IReadOnlyList<ReadCommand> Reads(BoundValues values, long nowSeconds, bool mergesReplicas = false);

    /// <summary>The statement's LIMIT; <see cref="int.MaxValue"/> if it has none.</summary>
    public abstract int Limit(BoundValues values);

    /// <summary>The maximum number of rows per partition; <see cref="int.MaxValue"/> if unlimited.</summary>
    public abstract int PartitionLimit(BoundValues values);

    /// <summary>True if rows are sorted across partitions. Such a result cannot be paged.</summary>
    public abstract bool IsOrdered { get; }

    /// <summary>True for <c>count(*)</c> and the like: all pages are read first, and the result is returned in one response.</summary>
    public abstract bool IsAggregate { get; }

    /// <summary>True for GROUP BY, whose result may have many rows and is paged.</summary>
    public abstract bool IsGrouped { get; }

    /// <summary>Creates the row projector. For an aggregate, it accumulates until <see cref="IRowProjector.Finish"/>.</summary>
    public abstract IRowProjector CreateProjector(BoundValues values, long nowSeconds);
}

/// <summary>Turns reconciled partitions into result rows in wire format ([bytes] per value: length, then bytes; −1 for null).</summary>
public interface IRowProjector
{
    /// <summary>True if rows are filtered by their values, so that a read may yield fewer result rows than it returned, or none.</summary>
    bool IsFiltering { get; }

    /// <summary>The number of rows of the last partition that were examined before the limit was reached.</summary>
    int RowsExamined { get; }

    /// <summary>Appends the partition's live rows in order, up to the limit. Returns how many it appended or aggregated.</summary>
    int Project(PartitionRows partition, int limit, IBufferWriter<byte> destination);

    /// <summary>Appends the rows of an aggregate and returns their count. Returns 0 for other queries.</summary>
    int Finish(IBufferWriter<byte> destination);

    /// <summary>The position after the last returned group if the page is full; null while there is room for more.</summary>
    GroupPosition? EndOfGroups { get; }

    /// <summary>Sets where a GROUP BY query resumes. Called before the first row.</summary>
    /// <param name="most">The number of groups that fit on the page.</param>
    void BeginGroups(in GroupPosition position, int most);
}

public enum BatchKind : byte
{
    Logged = 0,
    Unlogged = 1,
    Counter = 2,
}

/// <summary>A textual BEGIN BATCH … APPLY BATCH. For the protocol's BATCH message, the server combines modification plans itself.</summary>
public sealed class BatchPlan : Plan
{
    public required BatchKind Kind { get; init; }

    /// <summary>The statements, each with the index of its first marker within the batch.</summary>
    public required ImmutableArray<(ModificationPlan Plan, int FirstMarker)> Statements { get; init; }

    /// <summary>Whether any statement has a condition. If so, the batch is applied atomically, and only if all conditions hold.</summary>
    public bool IsConditional => Statements.Any(static one => one.Plan.IsConditional);

    /// <summary>The batch's own USING TIMESTAMP: a constant or a marker; null if it has none.</summary>
    public required Func<BoundValues, WriteTimestamp?> Timestamp { get; init; }
}

/// <summary>CREATE, ALTER, DROP or TRUNCATE: the metadata change to propose, and the fields of the SCHEMA_CHANGE response.</summary>
public sealed class SchemaPlan : Plan
{
    public required MetadataChange Change { get; init; }

    /// <summary>CREATED, UPDATED or DROPPED; null for TRUNCATE, which returns a Void result.</summary>
    public required string? ChangeType { get; init; }

    public required string Keyspace { get; init; }

    /// <summary>Null if the change is not to a table.</summary>
    public required string? Table { get; init; }

    /// <summary>The user-defined type that is changed; null if the change is not to a type.</summary>
    public string? Type { get; init; }

    /// <inheritdoc cref="MetadataChange.IgnoresAbsentNodes"/>
    public bool IgnoresAbsentNodes { get; internal set; }

    /// <summary>Sent to the client if the change succeeds.</summary>
    public string? Warning { get; init; }
}

/// <summary>A plan that succeeds without doing anything, such as DROP … IF EXISTS on a missing object.</summary>
public sealed class NothingPlan : Plan
{
    /// <summary>Sent to the client.</summary>
    public string? Warning { get; init; }
}

public sealed class UsePlan : Plan
{
    public required string Keyspace { get; init; }
}
