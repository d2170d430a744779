using Coterie.Tools.Histories;
using Coterie.Tools.Lab;

namespace Coterie.Tools.Workloads;

/// <summary>Tracks registers that are written only by compare-and-set, with at most one write in flight per register. Afterwards it checks that each applied
/// write directly followed the write whose value it expected. Thread-safe.</summary>
/// <remarks>Each write has a unique value and names its predecessor, so a register's final value leads back through all applied writes. A write that is not on
/// this chain was either not applied, or overwritten by a write that did not see it.</remarks>
internal sealed class RegisterModel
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

    /// <summary>Creates the next write. It goes to a register with no write in flight, or to a new register if no such register exists.</summary>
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

    /// <summary>Records the outcome of a write.</summary>
    /// <param name="there">The register's current value. If null, it is unknown, and the register is never written again.</param>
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

    /// <param name="there">The register's final value.</param>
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
                    findings.AddUnexpected($"register {register}: {value}, which nobody wrote there");
                    break;
                }
            }

            foreach (var write in writes.Values)
            {
                findings.Add($"register {register}: {write.Value} instead of {write.Expected}", write.Outcome, done.Contains(write.Value));
            }
        }
    }

    /// <summary>Handles a register that could not be read back: counts all its acknowledged writes as unverified.</summary>
    public void CheckUnread(int register, LabFindings findings)
    {
        lock (_gate)
        {
            findings.AddUnread(_registers[register].Values.Count(static write => write.Outcome == LabOutcome.Acknowledged));
        }
    }
}

/// <summary>One compare-and-set.</summary>
/// <param name="Expected">The value to replace, or <see cref="RegisterCall.Nothing"/> if the register must not exist yet.</param>
/// <param name="Value">The new value, which is unique and greater than that of every earlier write.</param>
internal sealed record RegisterWrite(int Register, long Expected, long Value)
{
    public LabOutcome Outcome { get; init; }
}
