using System.Globalization;

namespace Coterie.Tools.Lab;

/// <summary>Keeps the machine's highest load during a run, and warns when writes paused although no node had a fault.</summary>
/// <param name="cores">The number of cores that the load average refers to.</param>
/// <param name="loadAverage">Reads the load average of the last minute; 0 if it is not known.</param>
public sealed class LabOverload(int cores, Func<double> loadAverage)
{
    /// <summary>The load average per core from which the machine counts as overloaded.</summary>
    private const double LoadPerCoreMax = 2;

    /// <summary>The length from which a pause without a fault is more than noise. An election takes about as long.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private double _peak;

    /// <summary>The load average covers the whole machine, so all its cores count, even if this process may use fewer.</summary>
    public static LabOverload OfThisMachine() => new(
        Lines("/proc/stat").Count(static line => line is ['c', 'p', 'u', >= '0' and <= '9', ..]),
        static () => Lines("/proc/loadavg") is [var line] ? double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture) : 0);

    public void Sample() => _peak = Math.Max(_peak, loadAverage());

    /// <summary>Returns the warning, or null if the pause is too short for one.</summary>
    /// <param name="pause">The longest gap between acknowledgements while no node had a fault.</param>
    public string? Warning(TimeSpan pause) => pause < PauseMin ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"Writes paused for {pause.TotalSeconds:0.0} s while no node had a fault. {Cause()}, so the figures overstate what faults cost.");

    private static string[] Lines(string path) => File.Exists(path) ? File.ReadAllLines(path) : [];

    private string Cause() => cores > 0 && _peak >= cores * LoadPerCoreMax
        ? string.Create(
            CultureInfo.InvariantCulture, $"This machine is overloaded (load average {_peak:0.0} on {cores} core{(cores == 1 ? "" : "s")})")
        : "A machine or its disk is probably overloaded";
}
