using System.Text;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Scenarios;

/// <summary>
/// A data-driven test: unindented commands, each followed by its indented output. Empty lines and comments (<c>#</c>) are kept.
/// <see cref="Replay"/> runs the commands and regenerates the text, which must equal the recorded file.
/// </summary>
/// <remarks>A failed <c>expect</c> always fails the replay, so re-recording cannot hide the property that a scenario tests.</remarks>
public static class Scenario
{
    private const string Indent = "  ";
    private const ulong Seed = 1;

    /// <returns>The text with the actual output of each command.</returns>
    /// <exception cref="ScenarioException">A command is invalid or an expectation fails. The message names the line.</exception>
    public static string Replay(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var runner = new ScenarioRunner(Seed);
        var replayed = new StringBuilder();
        var number = 0;
        foreach (var line in text.TrimEnd('\n').Split('\n'))
        {
            number++;
            if (line.StartsWith(Indent, StringComparison.Ordinal))
            {
                continue;
            }

            replayed.Append(line).Append('\n');
            if (line.Length > 0 && line[0] != '#')
            {
                foreach (var output in Run(runner, line, number))
                {
                    replayed.Append(Indent).Append(output).Append('\n');
                }
            }
        }

        return replayed.ToString();
    }

    private static IReadOnlyList<string> Run(ScenarioRunner runner, string line, int number)
    {
        try
        {
            return runner.Run(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        }
        catch (Exception exception) when (exception is ScenarioException or SimulationViolationException or TimeoutException)
        {
            throw new ScenarioException($"line {number}, {line}: {exception.Message}");
        }
    }
}

/// <summary>Thrown if a scenario has an invalid command or a failed expectation.</summary>
public sealed class ScenarioException(string message) : Exception(message);
