using System.Globalization;

namespace Coterie.Cli.Status;

/// <summary>Describes a node's sickness, and the harm that a wrong clock has left on it.</summary>
internal static class SicknessLines
{
    public static IEnumerable<string> Of(NodeView view)
    {
        var (node, report) = view;

        // A node that is too sick to report its status may still answer heartbeats.
        if ((report?.Sickness ?? node.Sickness) is [_, ..] causes)
        {
            yield return $"{node.Label} is sick: {string.Join(", ", causes)}";
        }

        if (report is { ClockIsOff: true, ClockOffsetSeconds: var offset })
        {
            var direction = offset > 0 ? "ahead of" : "behind";
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Label} has a clock that is {Math.Abs(offset):0.0} s {direction} the other nodes' clocks: correct it");
        }

        if (report is { FloorsAhead: > 0 })
        {
            yield return $"{node.Label} refuses writes to {report.FloorsAhead} tables because a wrong clock has moved their floors "
                + "into the future: correct all clocks, then run coterie reset-floors";
        }
    }
}
