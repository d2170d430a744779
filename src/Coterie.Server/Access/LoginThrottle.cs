using System.Net;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Server.Access;

/// <summary>Throttles password guessing: each failure doubles the delay between password checks, however many connections the client uses and whether or not it
/// waits for replies. Failures are counted per address, not per role, so that an attacker cannot lock a role out.</summary>
internal sealed class LoginThrottle(TimeProvider time)
{
    private const int AddressesMax = 10_000;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(8));

    /// <summary>The longest delay. An attempt that would wait longer is rejected.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(16);

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly TrackedLock _lock = new();
    private readonly long _since = time.GetTimestamp();
    private readonly Dictionary<IPAddress, Guesser> _guessers = [];

    private TimeSpan Now => time.GetElapsedTime(_since);

    /// <summary>Reserves the address's next password check and returns the delay until it. Null if too many are waiting.</summary>
    public TimeSpan? Take(IPAddress from)
    {
        using (_lock.Enter())
        {
            var now = Now;
            if (!_guessers.TryGetValue(from, out var guesser) || now - guesser.Last > Memory)
            {
                return TimeSpan.Zero;
            }

            var at = guesser.Next > now ? guesser.Next : now;
            if (at - now > Longest)
            {
                return null;
            }

            _guessers[from] = guesser with { Next = at + guesser.Pause };
            return at - now;
        }
    }

    /// <summary>Records a failed login from the address.</summary>
    public void Fail(IPAddress from)
    {
        using (_lock.Enter())
        {
            var now = Now;
            if (_guessers.Count >= AddressesMax)
            {
                foreach (var old in _guessers.Where(one => now - one.Value.Last > Memory).Select(static one => one.Key).ToList())
                {
                    _guessers.Remove(old);
                }
            }

            var failures = _guessers.TryGetValue(from, out var before) && now - before.Last <= Memory ? before.Failures + 1 : 0;
            if (_guessers.Count < AddressesMax || _guessers.ContainsKey(from))
            {
                var guesser = new Guesser(failures, now, TimeSpan.Zero);
                var next = now + guesser.Pause;
                _guessers[from] = guesser with { Next = before.Next > next && failures > 0 ? before.Next : next };
            }
        }
    }

    /// <param name="Last">The time of the address's last wrong password.</param>
    /// <param name="Next">The earliest time for its next password check.</param>
    private readonly record struct Guesser(int Failures, TimeSpan Last, TimeSpan Next)
    {
        public TimeSpan Pause => Backoff.After(Failures);
    }
}
