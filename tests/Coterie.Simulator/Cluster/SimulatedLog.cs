namespace Coterie.Simulator.Cluster;

/// <summary>Keeps the most recent log lines of all nodes in a simulation, to print when a seed fails.</summary>
public sealed class SimulatedLog
{
    private const int LinesMax = 5_000;

    private readonly Queue<string> _lines = new();

    public void Add(string line)
    {
        if (_lines.Count == LinesMax)
        {
            _lines.Dequeue();
        }

        _lines.Enqueue(line);
    }

    public string Tail(int lines) => string.Join('\n', _lines.Skip(Math.Max(0, _lines.Count - lines)));
}
