using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>Reads back a workload's writes for verification.</summary>
/// <param name="level">The consistency level of the reads.</param>
public sealed class WorkloadReader(LabSession session, ConsistencyLevel level)
{
    private const int Attempts = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Reads with retries. Returns null if every attempt failed.</summary>
    public async Task<IReadOnlyList<ReadOnlyMemory<byte>?[]>?> ReadAsync(WireStatement statement, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await ReadOnceAsync(statement) is { } rows)
            {
                return rows;
            }

            await Task.Delay(Pause, cancellationToken);
        }

        return null;
    }

    /// <summary>Reads without retrying. Returns null if the read failed.</summary>
    /// <param name="other">A consistency level to use instead of the reader's own.</param>
    public async Task<IReadOnlyList<ReadOnlyMemory<byte>?[]>?> ReadOnceAsync(WireStatement statement, ConsistencyLevel? other = null) =>
        (await session.AskAsync(new WorkloadWrite(statement), other ?? level)).Result is CqlResult result ? result.Rows : null;
}
