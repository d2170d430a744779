namespace Coterie.Tools.Histories;

/// <summary>
/// Checks whether the history of one register is linearizable: whether each call can be assigned an instant between its request and its
/// response, such that every read returns the latest write (Herlihy and Wing, 1990).
/// </summary>
/// <remarks>
/// Uses the backtracking search of Wing and Gong (1993) with Lowe's memoization (2017): linearize any call that was sent before the
/// earliest response of the remaining calls, and backtrack if none fits. Unique write values allow three shortcuts. An unanswered write
/// took effect before the first call that observed its value returned, and can be ignored if none did. A read of the current value can be
/// linearized at once. A value must not be overwritten while calls that observe it remain.
/// </remarks>
internal static class LinearizableRegister
{
    /// <exception cref="ArgumentException">Two writes have the same value, or one writes zero.</exception>
    public static bool Holds(IEnumerable<RegisterCall> history) => new Search(Answered([.. history])).Run();

    /// <summary>Returns an equivalent history in which every call has a response time.</summary>
    private static List<RegisterCall> Answered(List<RegisterCall> history)
    {
        var written = new HashSet<long> { RegisterCall.Nothing };
        foreach (var write in history.Where(static call => call.IsWrite))
        {
            if (!written.Add(write.Value))
            {
                throw new ArgumentException($"{write.Value} is written twice, or is nothing: each write needs a value of its own", nameof(history));
            }
        }

        var answered = history.Where(static call => call.Returned is not null).ToList();
        var open = history.Where(static call => call.IsWrite && call.Returned is null).ToDictionary(static call => call.Value);
        var found = new Dictionary<long, long>();
        var finders = new Queue<(long Value, long Returned)>(answered.Where(static call => ObservedValue(call) is not null).Select(static call => (ObservedValue(call)!.Value, call.Returned!.Value)));
        while (finders.TryDequeue(out var finder))
        {
            if (finder.Returned < found.GetValueOrDefault(finder.Value, long.MaxValue))
            {
                found[finder.Value] = finder.Returned;
                if (open.TryGetValue(finder.Value, out var write) && write.Expected is { } expected)
                {
                    // The unanswered compare-and-set's value was observed, so it was applied, which means that it observed its own expected value.
                    finders.Enqueue((expected, finder.Returned));
                }
            }
        }

        answered.AddRange(open.Values.Where(write => found.ContainsKey(write.Value)).Select(write => write with { Returned = found[write.Value] }));
        return answered;
    }

    /// <summary>The register value that the call observed: a read's result or a compare-and-set's expected value, else null.</summary>
    private static long? ObservedValue(RegisterCall call) => call.IsWrite ? call.Expected : call.Value;

    /// <summary>A partial linearization: the calls linearized so far, and the resulting value.</summary>
    /// <param name="Prefix">All calls with a lower index are linearized.</param>
    /// <param name="Beyond">The indexes of the later calls that are also linearized, in ascending order.</param>
    /// <param name="Value">The register's value after these calls.</param>
    private sealed record State(int Prefix, IReadOnlyList<int> Beyond, long Value)
    {
        public bool IsTaken(int call) => call < Prefix || Beyond.Contains(call);
    }

    private sealed class Search
    {
        /// <summary>The calls, sorted by the time at which they were sent.</summary>
        private readonly RegisterCall[] _calls;

        /// <summary>The indexes of the calls, by the register value that they observed.</summary>
        private readonly ILookup<long, int> _finders;
        private readonly HashSet<(int Prefix, long Value, string Beyond)> _tried = [];

        public Search(List<RegisterCall> answered)
        {
            _calls = [.. answered.OrderBy(static call => call.Called)];
            _finders = Enumerable.Range(0, _calls.Length).Where(call => ObservedValue(_calls[call]) is not null).ToLookup(call => ObservedValue(_calls[call])!.Value);
        }

        public bool Run()
        {
            var open = new Stack<State>();
            open.Push(new State(0, [], RegisterCall.Nothing));
            while (open.TryPop(out var next))
            {
                var state = TakeReads(next);
                if (state.Prefix == _calls.Length)
                {
                    return true;
                }

                if (!_tried.Add((state.Prefix, state.Value, string.Join(' ', state.Beyond))))
                {
                    continue;
                }

                // Push in descending order of response time, so that the write that returned first is tried first.
                var left = _finders[state.Value].Where(finder => !state.IsTaken(finder)).ToList();
                foreach (var write in Candidates(state).Where(call => MayFollow(call, left)).OrderByDescending(call => _calls[call].Returned))
                {
                    open.Push(Take(state, write));
                }
            }

            return false;
        }

        /// <param name="left">The calls that observed the current value and are not linearized yet.</param>
        private bool MayFollow(int call, List<int> left) =>
            _calls[call].IsWrite && (_calls[call].Expected is null ? left.Count == 0 : left.Count == 1 && left[0] == call);

        private State TakeReads(State state)
        {
            while (Candidates(state).FirstOrDefault(call => !_calls[call].IsWrite && _calls[call].Value == state.Value, -1) is var read and >= 0)
            {
                state = Take(state, read);
            }

            return state;
        }

        /// <summary>Returns the remaining calls that can come next: those sent before the earliest remaining response.</summary>
        private List<int> Candidates(State state)
        {
            var candidates = new List<int>();
            var firstAnswer = long.MaxValue;
            for (var call = state.Prefix; call < _calls.Length && _calls[call].Called <= firstAnswer; call++)
            {
                if (!state.IsTaken(call))
                {
                    candidates.Add(call);
                    firstAnswer = Math.Min(firstAnswer, _calls[call].Returned!.Value);
                }
            }

            candidates.RemoveAll(call => _calls[call].Called > firstAnswer);
            return candidates;
        }

        private State Take(State state, int call)
        {
            var beyond = state.Beyond.Append(call).Order().ToList();
            var prefix = state.Prefix;
            while (beyond.Count > 0 && beyond[0] == prefix)
            {
                beyond.RemoveAt(0);
                prefix++;
            }

            return new State(prefix, beyond, _calls[call].IsWrite ? _calls[call].Value : state.Value);
        }
    }
}
