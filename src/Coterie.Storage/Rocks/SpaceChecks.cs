namespace Coterie.Storage.Rocks;

/// <summary>
/// Decides which commits check the disk's free space. Near a full disk all do. Otherwise a check holds for a short time and a few
/// megabytes. That saves a system call, and stores on one disk seldom see each other's tests of the reserve (<see cref="SpaceGuard"/>).
/// </summary>
/// <param name="time">Null if every commit checks.</param>
internal sealed class SpaceChecks(long reserveBytes, TimeProvider? time)
{
    /// <summary>The commits between two checks are smaller than one such part of the reserve.</summary>
    private const int PartsOfReserve = 16;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>The time of the last check; null unless it found ample space.</summary>
    private long? _ampleAt;
    private long _uncheckedBytes;

    /// <summary>Counts a batch, and returns whether the space must be checked before it.</summary>
    public bool IsDue(int batchBytes)
    {
        _uncheckedBytes += batchBytes;
        return _ampleAt is not { } last || _uncheckedBytes >= reserveBytes / PartsOfReserve || time!.GetElapsedTime(last) >= Period;
    }

    public void Checked(bool isAmple) => (_ampleAt, _uncheckedBytes) = (isAmple ? time?.GetTimestamp() : null, 0);
}
