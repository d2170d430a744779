using System.Diagnostics;
using System.Globalization;
using Coterie.Tools.Histories;

namespace Coterie.Tools.Lab;

/// <summary>The result of checking the histories of a lab's registers for linearizability.</summary>
/// <param name="Operations">The number of answered calls, plus writes that may have been applied.</param>
/// <param name="Unknown">How many of the operations are writes with an unknown outcome.</param>
/// <param name="Conditional">How many of the operations are conditional writes that were applied.</param>
/// <param name="Violation">A minimal non-linearizable part of one history, one line per call. Empty if all are linearizable.</param>
public sealed record LabHistory(int Operations, int Unknown, int Conditional, IReadOnlyList<string> Violation)
{
    public bool IsLinearizable => Violation.Count == 0;

    /// <param name="began">The start of the lab, as a <see cref="Stopwatch"/> timestamp.</param>
    /// <param name="nodes">The names of the nodes, by index.</param>
    public static LabHistory Of(IReadOnlyList<LabCall> calls, long began, IReadOnlyList<string> nodes)
    {
        foreach (var register in calls.GroupBy(static call => call.Register).OrderBy(static same => same.Key))
        {
            if (ShortestViolation.Of([.. register.Select(static call => call.Call)]) is { } part)
            {
                return Of([.. part.Select(call => Describe(call, register, began, nodes))]);
            }
        }

        return Of([]);

        LabHistory Of(IReadOnlyList<string> violation) => new(
            calls.Count,
            calls.Count(static call => call.Call.Returned is null),
            calls.Count(static call => call.Call is { Expected: not null, Returned: not null }),
            violation);
    }

    private static string Describe(RegisterCall call, IEnumerable<LabCall> register, long began, IReadOnlyList<string> nodes)
    {
        // Look up the original call: shrinking may have dropped a write's response that came too late to matter.
        var whole = register.First(one => one.Call.IsWrite == call.IsWrite && one.Call.Value == call.Value && one.Call.Called == call.Called);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"register {whole.Register}: {(call.IsWrite ? "write" : "read")} {call.Value}"
                + $"{(whole.Call.Expected is { } expected ? $" if {expected}" : "")} at {nodes[whole.Node]}, "
                + $"from {Seconds(call.Called)} to {(whole.Call.Returned is { } returned ? Seconds(returned) : "unknown")}");

        string Seconds(long timestamp) => Stopwatch.GetElapsedTime(began, timestamp).TotalSeconds.ToString("0.000000 s", CultureInfo.InvariantCulture);
    }
}

/// <summary>One call of a client of <see cref="LabRegisters"/>.</summary>
/// <param name="Node">The index of the node that received the request.</param>
/// <param name="Call">The call. Its times are <see cref="Stopwatch"/> timestamps.</param>
public readonly record struct LabCall(int Register, int Node, RegisterCall Call);
