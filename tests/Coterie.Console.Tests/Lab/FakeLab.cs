using System.Net;
using Coterie.Tools.Lab;
using Coterie.Tools.Workloads;
using Coterie.WebConsole.Lab;

namespace Coterie.WebConsole.Tests.Lab;

/// <summary>Three fake nodes that only keep their state.</summary>
internal sealed class FakeNodes : ILabNodes
{
    private readonly Dictionary<string, LabProcess> _states = [];

    // Addresses that nothing listens on.
    public IReadOnlyList<ConsoleNode> Places { get; init; } =
        [.. Enumerable.Range(1, 3).Select(static i => new ConsoleNode($"node{i}", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 1)))];

    /// <summary>An action that fails on every node.</summary>
    public LabAction? Failing { get; init; }

    public LabProcess StateOf(string name) => _states.GetValueOrDefault(name);

    public Task DoAsync(string name, LabAction action, CancellationToken cancellationToken)
    {
        _states[name] = action switch
        {
            _ when action == Failing => throw new IOException("the node does not answer"),
            LabAction.Kill => LabProcess.Dead,
            LabAction.Pause => LabProcess.Paused,
            LabAction.CutOff => LabProcess.CutOff,
            LabAction.SlowDisk => LabProcess.SlowDisk,
            LabAction.WrongClock => LabProcess.WrongClock,
            LabAction.Start when name == "node3" => throw new IOException("the disk is full"),
            _ => LabProcess.Running,
        };
        return Task.CompletedTask;
    }
}

/// <summary>A fake lab that returns a given snapshot and records its commands.</summary>
internal sealed class FakeLabService : ILabService
{
    public LabSnapshot Snapshot { get; set; } = Labs.Calm();

    public string? Refusal { get; set; }

    public List<string> Asked { get; } = [];

    public LabSnapshot Look() => Snapshot;

    public Task<LabSnapshot> LookAsync() => Task.FromResult(Snapshot);

    public Task<string?> StartAsync(WorkloadKind workload) => Ask($"start {workload}");

    public Task<string?> StopAsync() => Ask("stop");

    public Task<string?> CheckAgainAsync() => Ask("check");

    public Task<string?> DoAsync(string node, LabAction action) => Ask($"{action} {node}");

    public Task<string?> RunCartAsync() => Ask("cart");

    public Task<string?> RunRegionsAsync() => Ask("regions");

    private Task<string?> Ask(string what)
    {
        Asked.Add(what);
        return Task.FromResult(Refusal);
    }
}

internal static class Labs
{
    /// <summary>A healthy cluster in which node2 is the leader.</summary>
    public static LabSnapshot Calm(LabPhase phase = LabPhase.Writing) => With(phase, LabNodeState.Up, 2, null);

    /// <param name="second">The state of node2.</param>
    /// <param name="leader">The number of the leader node; 0 for none.</param>
    public static LabSnapshot With(LabPhase phase, LabNodeState second, int leader, LabFaultReport? fault, double waitsMs = 0)
    {
        var nodes = Enumerable.Range(1, 3).Select(i => new LabNodeReport($"node{i}", $"127.0.0.{i}:9042", i == 2 ? second : LabNodeState.Up, i == leader ? 1 : 0, 1));
        var stream = new LabStreamReport(500, 0, 0, 1, 21, 5, 0, [5, 5], [0, 0], [], null);
        var led = stream with { CurrentGapMs = waitsMs, Gaps = waitsMs > 200 ? [new LabGap(9, null)] : [], RedBars = waitsMs > 200 ? [0, 2] : [0, 0], Unknown = waitsMs > 200 ? 2 : 0 };
        var lab = new LabSnapshot(phase, "plain", 10, "", null, [.. nodes], stream, led, fault is null ? [] : [fault]) { Conditional = stream };
        return lab with { Sentence = LabSentence.Of(lab) };
    }
}
