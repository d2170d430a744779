using Coterie.Protocol;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>A workload that generates writes and verifies them afterwards. Implementations are thread-safe.</summary>
public interface IWorkload
{
    /// <summary>The CREATE TABLE statement for the workload's table.</summary>
    string TableDefinition { get; }

    /// <summary>The number of reads that <see cref="CheckAsync"/> makes. It is known once all writes have ended.</summary>
    int ReadsOfCheck { get; }

    /// <summary>Creates the next write.</summary>
    /// <param name="number">The write's unique sequence number, which is later passed to <see cref="EndedAsync"/>.</param>
    WorkloadWrite Next(long number);

    /// <summary>Creates a read of the row that a write has just changed, before <see cref="EndedAsync"/>. Null if there is none.</summary>
    WorkloadRead? ReadOf(long number) => null;

    /// <summary>Derives a write's outcome from its response. Only a conditional write can get a response and yet not be applied.</summary>
    LabAnswer Interpret(long number, LabAnswer answer) => answer;

    /// <summary>Records the outcome of a write. A workload that must read something back at once does so here.</summary>
    Task EndedAsync(long number, LabAnswer answer, WorkloadReader reader);

    /// <summary>Compares the table's contents with the expected state, after all writes have ended.</summary>
    Task CheckAsync(WorkloadReader reader, LabFindings findings, CancellationToken cancellationToken);
}

/// <param name="FirstNode">The index of the node to try first, or null for the least busy one.</param>
public readonly record struct WorkloadWrite(WireStatement Statement, int? FirstNode = null);

/// <param name="MustFindRow">False if the row may have been emptied or may have expired.</param>
public readonly record struct WorkloadRead(WireStatement Statement, bool MustFindRow);
