using System.Net;
using Coterie.Model.Threading;

namespace Coterie.Server.Access;

/// <summary>
/// Whoever tries passwords has each looked at twice as long after the one before, however many connections are used and whether anybody waits for the answers. By address, so that nobody can keep others out by their names.
/// </summary>
internal sealed class LoginBrake(TimeProvider time)
{
    private const int AddressesMax = 10_000;
    private const int DoublingsMax = 5;

    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(250);

    /// <summary>Who would wait longer is told so instead.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(16);

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly TrackedLock _lock = new();
    private readonly long _since = time.GetTimestamp();
    private readonly Dictionary<IPAddress, Guesser> _guessers = [];

    private TimeSpan Now => time.GetElapsedTime(_since);

    /// <summary>After how long the next password from there may be looked at. Null: too many wait already.</summary>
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

    /// <summary>It was wrong.</summary>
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

            var failures = _guessers.TryGetValue(from, out var before) && now - before.Last <= Memory ? Math.Min(before.Failures + 1, DoublingsMax) : 0;
            if (_guessers.Count < AddressesMax || _guessers.ContainsKey(from))
            {
                var guesser = new Guesser(failures, now, TimeSpan.Zero);
                var next = now + guesser.Pause;
                _guessers[from] = guesser with { Next = before.Next > next && failures > 0 ? before.Next : next };
            }
        }
    }

    /// <param name="Last">When a password from there was wrong.</param>
    /// <param name="Next">When another one may be looked at.</param>
    private readonly record struct Guesser(int Failures, TimeSpan Last, TimeSpan Next)
    {
        public TimeSpan Pause => Shortest * (1 << Failures);
    }
}
