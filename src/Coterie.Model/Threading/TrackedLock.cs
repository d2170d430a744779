using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Coterie.Model.Threading;

/// <summary>
/// The lock type for all node code: <c>using (_lock.Enter()) { … }</c>. The watchdog detects long waits for it, and in tests
/// <see cref="LockOrder"/> checks its use.
/// </summary>
/// <param name="file">With <paramref name="member"/>, names the lock. All instances of a field count as one lock.</param>
public sealed class TrackedLock([CallerFilePath] string file = "", [CallerMemberName] string member = "")
{
    private const int LongWaitMilliseconds = 1_000;

    private static readonly ConcurrentDictionary<ProgressMark, bool> Waiters = [];

#pragma warning disable RS0030 // The one place where the ban does not apply.
    private readonly Lock _lock = new();

    /// <summary>The threads of this process that have been waiting for a lock for more than a second.</summary>
    public static IEnumerable<ProgressMark> LongWaits => Waiters.Keys;

    internal string Name => $"{Path.GetFileNameWithoutExtension(file)}.{member}";

    internal (string File, string Member) Field => (file, member);

    public Scope Enter()
    {
        if (LockOrder.IsChecked)
        {
            LockOrder.Entering(this);
        }

        if (!_lock.TryEnter(LongWaitMilliseconds))
        {
            WaitLong();
        }

        return new Scope(this);
    }

    /// <summary>Takes the lock if it is free, without waiting. If this returns true, the caller must dispose of the scope.</summary>
    public bool TryEnter(out Scope scope)
    {
        scope = new Scope(this);
        if (!_lock.TryEnter())
        {
            return false;
        }

        if (LockOrder.IsChecked)
        {
            LockOrder.Entering(this);
        }

        return true;
    }

    private void WaitLong()
    {
        var waiter = new ProgressMark($"a thread that waits for the lock {Name}");
        waiter.Step();
        Waiters.TryAdd(waiter, true);
        _lock.Enter();
        Waiters.TryRemove(waiter, out _);
    }

    /// <summary>Releases the lock when disposed. It is a ref struct, so that the compiler rejects an <c>await</c> while the lock is held.</summary>
    public readonly ref struct Scope(TrackedLock held)
    {
        public void Dispose()
        {
            held._lock.Exit();
            if (LockOrder.IsChecked)
            {
                LockOrder.Exited();
            }
        }
    }
#pragma warning restore RS0030
}
