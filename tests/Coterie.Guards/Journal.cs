using System.Collections.Concurrent;
using System.Text.Json;

namespace Coterie.Guards;

/// <summary>How one run of a test ended.</summary>
/// <param name="Test">The test's <see cref="TestMethod.Key"/>.</param>
/// <param name="Blocked">The branch that was blocked, or <see cref="Injected.Switches.None"/>.</param>
/// <param name="Branches">The branches that conditions chose, in ascending order. Empty for a run with a mutation.</param>
internal sealed record Trial(string Test, int Blocked, Ending Ending, double Seconds, int[] Branches);

/// <summary>Keeps each trial in a file as soon as it ends, so that the command can be stopped at any moment and resumed.</summary>
internal sealed class Journal
{
    private readonly ConcurrentDictionary<(string, int), Trial> _trials = [];
    private readonly Lock _gate = new();
    private readonly string _path;

    public Journal(string path)
    {
        _path = path;

        // Each line begins with its line break, so one that was cut off cannot spoil the next. Only a whole line ends with a brace.
        foreach (var line in File.Exists(path) ? File.ReadLines(path).Where(static line => line.EndsWith('}')) : [])
        {
            var trial = JsonSerializer.Deserialize<Trial>(line)!;
            _trials[(trial.Test, trial.Blocked)] = trial;
        }
    }

    public Trial? Find(string test, int blocked) => _trials.GetValueOrDefault((test, blocked));

    public Trial Add(Trial trial)
    {
        lock (_gate)
        {
            File.AppendAllText(_path, '\n' + JsonSerializer.Serialize(trial));
        }

        return _trials[(trial.Test, trial.Blocked)] = trial;
    }
}
