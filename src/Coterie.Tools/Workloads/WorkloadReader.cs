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

    private int _ended;
    private volatile bool _hasGivenUp;

    /// <summary>The number of calls of <see cref="ReadAsync"/> that have ended.</summary>
    public int Ended => Volatile.Read(ref _ended);

    /// <summary>Reads with retries. Returns null if every attempt failed.</summary>
    /// <remarks>After that, later reads get one attempt. Otherwise a check without a quorum would take ten seconds for each.</remarks>
    public async Task<IReadOnlyList<ReadOnlyMemory<byte>?[]>?> ReadAsync(WireStatement statement, CancellationToken cancellationToken)
    {
        var rows = await ReadOnceAsync(statement);
        for (var attempt = 1; rows is null && attempt < Attempts && !_hasGivenUp; attempt++)
        {
            await Task.Delay(Pause, cancellationToken);
            rows = await ReadOnceAsync(statement);
        }

        if (rows is null)
        {
            _hasGivenUp = true;
        }

        Interlocked.Increment(ref _ended);
        return rows;
    }

    /// <summary>Reads without retrying. Returns null if the read failed.</summary>
    /// <param name="other">A consistency level to use instead of the reader's own.</param>
    public async Task<IReadOnlyList<ReadOnlyMemory<byte>?[]>?> ReadOnceAsync(WireStatement statement, ConsistencyLevel? other = null) =>
        (await session.AskAsync(new WorkloadWrite(statement), other ?? level)).Result is CqlResult result ? result.Rows : null;
}
