using Coterie.Tools.Lab;

namespace Coterie.Cli.Lab;

/// <summary>A kind of fault that the lab injects into a node.</summary>
/// <param name="Name">The name in JSON reports.</param>
/// <param name="Label">The name in tables.</param>
/// <param name="Done">A past participle for messages, such as "killed".</param>
internal sealed record LabFaultKind(string Name, string Label, string Done, LabAction Inject, LabAction Undo)
{
    public static LabFaultKind Kill { get; } = new("kill", "killed", "killed", LabAction.Kill, LabAction.Start);

    public static LabFaultKind Pause { get; } = new("pause", "frozen", "paused", LabAction.Pause, LabAction.Resume);

    public static LabFaultKind Partition { get; } =
        new("partition", "cut off", "cut off from the others", LabAction.CutOff, LabAction.Join);

    public static LabFaultKind SlowDisk { get; } =
        new("slow-disk", "slow disk", "given a slow disk", LabAction.SlowDisk, LabAction.FixDisk);

    public static LabFaultKind WrongClock { get; } =
        new("wrong-clock", "wrong clock", "given a wrong clock", LabAction.WrongClock, LabAction.FixClock);

    public static IReadOnlyList<LabFaultKind> All { get; } = [Kill, Pause, Partition, SlowDisk, WrongClock];

    public static LabFaultKind Of(LabReport report) => All.First(kind => kind.Name == report.Fault);
}
