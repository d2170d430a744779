using Coterie.Model.Metadata.Access;
using Coterie.Model.Threading;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>Limits a role's reads and writes across its connections to this node. Excess requests wait briefly, then fail.</summary>
/// <remarks>
/// Requests wait individually: pausing the whole connection would block the driver's heartbeats, and it would mark the node down. Rejected
/// requests are delayed too, so that a client that retries immediately does not spin.
/// </remarks>
internal sealed partial class RoleLimiter(Role role, TimeProvider time, ILogger log)
{
    /// <summary>The longest that a request waits. It is shorter than any driver's request timeout.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly TrackedLock _gate = new();
    private readonly long _since = time.GetTimestamp();
    private readonly RequestRate _rate = new();
    private readonly LinkedList<TaskCompletionSource> _waiting = [];
    private volatile Role _role = role;
    private TimeSpan _lastLine = TimeSpan.MinValue;
    private int _held;
    private int _inFlight;
    private long _delayed;
    private long _refused;

    public string Role => _role.Name;

    /// <summary>How many requests exceeded the limits, and how many of those were rejected.</summary>
    public (long Delayed, long Refused) Counts => (Volatile.Read(ref _delayed), Volatile.Read(ref _refused));

    /// <summary>Applies the role's current limits.</summary>
    public void Update(Role role)
    {
        if (!ReferenceEquals(_role, role))
        {
            using (_gate.Enter())
            {
                _role = role;
                AdmitWaiters();
            }
        }
    }

    /// <summary>Completes when a request may begin.</summary>
    /// <returns>A permit, to be disposed when the request has been answered.</returns>
    /// <exception cref="ClientErrorException">The role is over its limits, and the request is rejected.</exception>
    public ValueTask<Permit> BeginAsync()
    {
        TimeSpan? wait;
        RoleLimits limits;
        using (_gate.Enter())
        {
            limits = _role.RequestLimits;
            wait = limits.RequestsPerSecond == 0 ? TimeSpan.Zero : _rate.TryTake(time.GetElapsedTime(_since), limits.RequestsPerSecond, WaitMax);
            if (wait == TimeSpan.Zero && HasRoom && _waiting.Count == 0)
            {
                _inFlight++;
                return new ValueTask<Permit>(new Permit(this));
            }

            _delayed++;
            LogIfDue(limits);
            if (_held == Limits.RoleRequestsHeldMax)
            {
                throw Refuse(limits, isRate: wait is null);
            }

            _held++;
        }

        return WaitAsync(wait, limits);
    }

    private bool HasRoom => _role.RequestLimits.RequestsInFlight is var most && (most == 0 || _inFlight < most);

    private async ValueTask<Permit> WaitAsync(TimeSpan? wait, RoleLimits limits)
    {
        try
        {
            if (wait != TimeSpan.Zero)
            {
                await Task.Delay(wait ?? WaitMax, time);
            }

            if (wait is null || !await TakePlaceAsync(WaitMax - wait.Value))
            {
                throw Refuse(limits, isRate: wait is null);
            }

            return new Permit(this);
        }
        finally
        {
            using (_gate.Enter())
            {
                _held--;
            }
        }
    }

    private async ValueTask<bool> TakePlaceAsync(TimeSpan within)
    {
        LinkedListNode<TaskCompletionSource> place;
        using (_gate.Enter())
        {
            place = _waiting.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            AdmitWaiters();
        }

        try
        {
            await place.Value.Task.WaitAsync(within, time);
            return true;
        }
        catch (TimeoutException)
        {
            using (_gate.Enter())
            {
                // The waiter has left the queue: it was admitted just as it timed out.
                if (place.List is null)
                {
                    return true;
                }

                _waiting.Remove(place);
                return false;
            }
        }
    }

    private void End()
    {
        using (_gate.Enter())
        {
            _inFlight--;
            AdmitWaiters();
        }
    }

    private void AdmitWaiters()
    {
        while (HasRoom && _waiting.First is { } next)
        {
            _waiting.RemoveFirst();
            _inFlight++;
            next.Value.SetResult();
        }
    }

    private ClientErrorException Refuse(RoleLimits limits, bool isRate)
    {
        Interlocked.Increment(ref _refused);
        return new ClientErrorException(ErrorCode.Overloaded, isRate
            ? $"The role {Role} has asked for more than its {limits.RequestsPerSecond} requests a second at this node"
            : $"The role {Role} is at its limit of {limits.RequestsInFlight} requests in flight on this node");
    }

    private void LogIfDue(RoleLimits limits)
    {
        var now = time.GetElapsedTime(_since);
        if (now - LogInterval >= _lastLine)
        {
            _lastLine = now;
            LogOver(Quoted.Of(Role), string.Join(", ", limits.Options.Select(static one => $"{one.Name} {one.Value}")), _delayed, _refused);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Requests of the role {Role} are over its limits ({Limits}) and wait. So far: {Delayed}, of which {Refused} were refused")]
    private partial void LogOver(string role, string limits, long delayed, long refused);

    public readonly struct Permit(RoleLimiter owner) : IDisposable
    {
        public void Dispose() => owner.End();
    }
}
