namespace Coterie.Tools.Lab;

/// <summary>The result of verifying a lab's writes by reading them back. Thread-safe.</summary>
public sealed class LabFindings
{
    private readonly Lock _gate = new();
    private readonly List<string> _lost = [];
    private readonly List<string> _returned = [];
    private long _unread;
    private long _unknownFound;
    private long _failedFound;

    /// <summary>The acknowledged writes that are missing or changed.</summary>
    public IReadOnlyList<string> Lost
    {
        get
        {
            lock (_gate)
            {
                return [.. _lost];
            }
        }
    }

    /// <summary>The values that are present but should not be: deleted, expired or never written.</summary>
    public IReadOnlyList<string> Returned
    {
        get
        {
            lock (_gate)
            {
                return [.. _returned];
            }
        }
    }

    /// <summary>The number of acknowledged writes that could not be read back. Like lost writes, they fail the verification.</summary>
    public long Unread => Interlocked.Read(ref _unread);

    /// <summary>The number of writes with an unknown outcome that turned out to be applied.</summary>
    public long UnknownFound => Interlocked.Read(ref _unknownFound);

    /// <summary>The number of writes that the cluster reported as not applied, but that are present.</summary>
    public long FailedFound => Interlocked.Read(ref _failedFound);

    public bool IsRight => Lost.Count == 0 && Returned.Count == 0 && Unread == 0 && FailedFound == 0;

    /// <param name="what">A description of the write, for messages.</param>
    /// <param name="isThere">Whether the write was found, or null if it could not be read.</param>
    public void Add(string what, LabOutcome outcome, bool? isThere)
    {
        switch (outcome)
        {
            case LabOutcome.Acknowledged when isThere == false:
                AddLost(what);
                break;
            case LabOutcome.Acknowledged when isThere is null:
                AddUnread(1);
                break;
            case LabOutcome.Unknown or LabOutcome.Pending when isThere == true:
                Interlocked.Increment(ref _unknownFound);
                break;
            case LabOutcome.Failed when isThere == true:
                Interlocked.Increment(ref _failedFound);
                break;
        }
    }

    public void AddLost(string what)
    {
        lock (_gate)
        {
            _lost.Add(what);
        }
    }

    public void AddUnexpected(string what)
    {
        lock (_gate)
        {
            _returned.Add(what);
        }
    }

    public void AddUnread(long count) => Interlocked.Add(ref _unread, count);
}
