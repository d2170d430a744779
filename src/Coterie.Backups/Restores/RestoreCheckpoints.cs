namespace Coterie.Backups.Restores;

/// <summary>Decides when a restore records its position in a table, and which position.</summary>
/// <remarks>
/// The recorded position is one interval old. A busy replica syncs about once a second in every sync mode, so a power loss cannot lose a
/// row before that position.
/// </remarks>
internal sealed class RestoreCheckpoints(TimeProvider time)
{
    /// <summary>How often the position is recorded. Each record is a schema change, which is sent to every node and driver.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private long _passedAt = time.GetTimestamp();
    private Token? _passed;

    /// <summary>Takes note of the restore's progress, and decides whether a position is to be recorded now.</summary>
    /// <param name="current">The token that is being written. All lower ones are complete.</param>
    /// <returns>The last complete token to record now; null if none is due.</returns>
    public Token? Pass(Token current)
    {
        if (time.GetElapsedTime(_passedAt) < Interval)
        {
            return null;
        }

        var due = _passed;
        (_passed, _passedAt) = (new Token(current.Value - 1), time.GetTimestamp());
        return due;
    }
}
