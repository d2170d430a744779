using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using LockField = (string File, string Member);

namespace Coterie.Model.Threading;

/// <summary>Detects potential deadlocks, even if none occurs in this run. It records which locks are taken while others are held, and throws on a cycle. It
/// also throws if a message is sent or an event is raised under a lock, because their callbacks take other locks. See
/// docs/decisions/0028-deadlocks.md.</summary>
public static class LockOrder
{
    /// <summary>The lock orders seen so far, each with a description: the inner lock was taken while the outer lock was held.</summary>
    private static readonly ConcurrentDictionary<(LockField Outer, LockField Inner), string> Pairs = [];

    [ThreadStatic]
    private static List<TrackedLock>? _held;

    /// <summary>Whether lock order is checked. Only tests enable it; otherwise the JIT sees a constant and removes the checks.</summary>
    public static bool IsChecked { get; } = AppContext.TryGetSwitch("Coterie.CheckLockOrder", out var isOn) && isOn;

    /// <summary>All violations thrown in this process, in case a caller has swallowed one.</summary>
    public static ConcurrentDictionary<BrokenInvariantException, string> Violations { get; } = [];

    /// <summary>Checks that this thread holds no lock. Call it before running code of other components.</summary>
    /// <exception cref="BrokenInvariantException">This thread holds a lock.</exception>
    public static void CheckNoneHeld([CallerMemberName] string caller = "")
    {
        if (IsChecked && _held is [.., var held])
        {
            Fail($"{caller} runs callbacks while the lock {held.Name} is held");
        }
    }

    internal static void Entering(TrackedLock inner)
    {
        var held = _held ??= [];
        if (!held.Contains(inner))
        {
            foreach (var outer in held)
            {
                if (!Pairs.ContainsKey((outer.Field, inner.Field)))
                {
                    Record(outer, inner);
                }
            }
        }

        held.Add(inner);
    }

    internal static void Exited() => _held!.RemoveAt(_held.Count - 1);

    private static void Record(TrackedLock outer, TrackedLock inner)
    {
        var pair = $"{inner.Name} is taken under {outer.Name}";
        lock (Pairs)
        {
            if (PathBetween(inner.Field, outer.Field) is { } path)
            {
                Fail($"a cycle of locks: {pair}{path}");
            }

            Pairs[(outer.Field, inner.Field)] = pair;
        }
    }

    /// <summary>Describes a chain of recorded lock orders from one lock to the other; null if there is none. The orders never form a cycle.</summary>
    private static string? PathBetween(LockField from, LockField to) => from == to ? "" : Pairs
        .Where(pair => pair.Key.Outer == from)
        .Select(pair => PathBetween(pair.Key.Inner, to) is { } rest ? $", and {pair.Value}{rest}" : null)
        .FirstOrDefault(static path => path is not null);

    private static void Fail(string what)
    {
        var violation = new BrokenInvariantException(what);
        Violations.TryAdd(violation, Environment.StackTrace);
        throw violation;
    }
}
