namespace Coterie.Model.Time;

/// <summary>
/// A mutation's creation time, in Unix milliseconds by the coordinator's clock. Unlike a <see cref="WriteTimestamp"/>, clients cannot
/// choose it, so it is used to measure the age of deletions and messages.
/// </summary>
public readonly record struct CreationTime(long Milliseconds) : IComparable<CreationTime>
{
    public int CompareTo(CreationTime other) => Milliseconds.CompareTo(other.Milliseconds);
}
