using Coterie.Model;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Threading;
using Coterie.Protocol;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Access;

/// <summary>The reads and writes of one role, over all of its connections with this node: what is over its limits waits for a short while, and is then refused.</summary>
/// <remarks>
/// Each request waits for itself. A connection that was not read from meanwhile would hold up what drivers ask to see whether the node is alive, and they would take it for dead.
/// Who is refused has waited, too: else a client that asks again at once would do nothing else.
/// </remarks>
internal sealed partial class RoleTurns(Role role, TimeProvider time, ILogger log)
{
    /// <summary>Less than any driver waits for an answer.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan BetweenLines = TimeSpan.FromMinutes(1);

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

    /// <summary>Requests that were over the limits, and those among them that were refused in the end.</summary>
    public (long Delayed, long Refused) Counts => (Volatile.Read(ref _delayed), Volatile.Read(ref _refused));

    /// <summary>The role as it is now.</summary>
    public void Follow(Role role)
    {
        if (!ReferenceEquals(_role, role))
        {
            using (_gate.Enter())
            {
                _role = role;
                LetIn();
            }
        }
    }

    /// <summary>Completes when a request may begin.</summary>
    /// <returns>Its turn, to be disposed when it has been answered.</returns>
    /// <exception cref="ClientErrorException">It may not.</exception>
    public ValueTask<Turn> BeginAsync()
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
                return new ValueTask<Turn>(new Turn(this));
            }

            _delayed++;
            Tell(limits);
            if (_held == Limits.RoleRequestsHeldMax)
            {
                throw Refuse(limits, isRate: wait is null);
            }

            _held++;
        }

        return WaitAsync(wait, limits);
    }

    private bool HasRoom => _role.RequestLimits.RequestsInFlight is var most && (most == 0 || _inFlight < most);

    private async ValueTask<Turn> WaitAsync(TimeSpan? wait, RoleLimits limits)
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

            return new Turn(this);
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
            LetIn();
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
                // Not there any more: it was let in at the same moment.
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
            LetIn();
        }
    }

    private void LetIn()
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

    private void Tell(RoleLimits limits)
    {
        var now = time.GetElapsedTime(_since);
        if (now - BetweenLines >= _lastLine)
        {
            _lastLine = now;
            LogOver(Quoted.Of(Role), string.Join(", ", limits.Options.Select(static one => $"{one.Name} {one.Value}")), _delayed, _refused);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Requests of the role {Role} are over its limits ({Limits}) and wait. So far: {Delayed}, of which {Refused} were refused")]
    private partial void LogOver(string role, string limits, long delayed, long refused);

    public readonly struct Turn(RoleTurns owner) : IDisposable
    {
        public void Dispose() => owner.End();
    }
}
