using Coterie.Tools.Histories;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>
/// Remembers registers that are written by compare-and-set alone, each by one write at a time, and says afterwards whether every write came right after the one that it was to replace. Safe from any thread.
/// </summary>
/// <remarks>Every write has a value of its own and names the value before it, so what a register holds in the end leads back through all that were done: one that is not on that way was not done, or was overwritten by one that did not know it.</remarks>
internal sealed class RegisterBook
{
    private readonly Lock _gate = new();
    private readonly List<Dictionary<long, RegisterWrite>> _registers = [];
    private readonly Queue<(int Register, long Value)> _free = [];

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _registers.Count;
            }
        }
    }

    /// <summary>The next write: to a register that no other is on its way to, and if there is none, to a new one.</summary>
    public RegisterWrite Next(long number)
    {
        lock (_gate)
        {
            if (!_free.TryDequeue(out var last))
            {
                last = (_registers.Count, RegisterCall.Nothing);
                _registers.Add([]);
            }

            var write = new RegisterWrite(last.Register, last.Value, number + 1);
            _registers[write.Register][write.Value] = write;
            return write;
        }
    }

    /// <summary>How a write has ended.</summary>
    /// <param name="there">The register's value now; null: nobody knows, and it is left alone from now on.</param>
    public void Ended(RegisterWrite write, LabOutcome outcome, long? there)
    {
        lock (_gate)
        {
            _registers[write.Register][write.Value] = write with { Outcome = outcome };
            if (there is { } value)
            {
                _free.Enqueue((write.Register, value));
            }
        }
    }

    /// <param name="there">What the register holds in the end.</param>
    public void Check(int register, long there, LabFindings findings)
    {
        lock (_gate)
        {
            var writes = _registers[register];
            var done = new HashSet<long>();
            for (var value = there; value != RegisterCall.Nothing && done.Add(value); value = writes[value].Expected)
            {
                if (!writes.ContainsKey(value))
                {
                    findings.Return($"register {register}: {value}, which nobody wrote there");
                    break;
                }
            }

            foreach (var write in writes.Values)
            {
                findings.Add($"register {register}: {write.Value} instead of {write.Expected}", write.Outcome, done.Contains(write.Value));
            }
        }
    }

    /// <summary>Nobody says what the register holds.</summary>
    public void CheckUnread(int register, LabFindings findings)
    {
        lock (_gate)
        {
            findings.AddUnread(_registers[register].Values.Count(static write => write.Outcome == LabOutcome.Acknowledged));
        }
    }
}

/// <summary>One compare-and-set.</summary>
/// <param name="Expected">The value in whose place it is written; <see cref="RegisterCall.Nothing"/>: there must be none.</param>
/// <param name="Value">No other write has it, and it is greater than that of every write before it.</param>
internal sealed record RegisterWrite(int Register, long Expected, long Value)
{
    public LabOutcome Outcome { get; init; }
}
