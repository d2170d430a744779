using System.Runtime.CompilerServices;

namespace Coterie.Processes;

/// <summary>Every node that these tests start, directly or through <c>coterie dev</c> and <c>coterie lab</c>, inherits timeouts that a busy machine does not reach.</summary>
internal static class PatientProcesses
{
    /// <summary>The write timeout is shorter, because a node that has lost data waits that long before it begins to recover.</summary>
    private static readonly (string Name, string Value)[] Timeouts = [("COTERIE__Timeouts__Write", "10s"), ("COTERIE__Timeouts__Read", "25s"), ("COTERIE__Timeouts__Range", "25s")];

    /// <summary>Unsets the variables, for a process that must not inherit these timeouts.</summary>
    public static IEnumerable<(string Name, string? Value)> Undone => Timeouts.Select(static timeout => (timeout.Name, (string?)null));

    [ModuleInitializer]
    public static void Initialize() => Array.ForEach(Timeouts, static timeout => Environment.SetEnvironmentVariable(timeout.Name, timeout.Value));
}
