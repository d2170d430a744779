using Coterie.Model;

namespace Coterie.Raft.Tests.Harness;

/// <summary>A period without faults: all messages arrive, all writes become durable, and all clocks tick at the same rate.</summary>
internal sealed class QuietTime(SimulatedGroup group)
{
    /// <summary>More messages than this after one tick indicate a message loop.</summary>
    private const int MessagesMax = 20_000;

    private long _lastRead;

    /// <summary>The deadline for electing a leader and for recovering members that lost their disk: a few election timeouts.</summary>
    private int TicksMax => 12 * group.Options.ElectionTicks;

    public void ComeToItself()
    {
        group.Heal();
        foreach (var member in group.Members)
        {
            member.IsPaused = false;
            if (member.Core is null)
            {
                group.Start(member);
            }
        }

        var ticksToLeader = TicksUntil(() => HasLeader() && group.Members.All(static member => !member.Disk.IsPassive));
        Check.That(ticksToLeader <= TicksMax, $"a leader within a few elections: {string.Join("; ", group.Members.Select(static member => member.ToString()))}");
        for (var i = 0; i < 5; i++)
        {
            // A leadership transfer may be under way.
            var command = BitConverter.GetBytes(-1L - i);
            var ticks = TicksUntil(() => HasLeader() && group.Propose(group.Leader!, command) == ProposeResult.Appended);
            Check.That(ticks <= TicksMax, "a leader in quiet times takes commands");
        }

        var last = group.Invariants.HighestCommitted;
        var isEverywhere = TicksUntil(() => HasLeader() && Everyone().All(member => member.Machine.Applied >= last && member.Machine == group.Leader!.Machine)) <= TicksMax;
        Check.That(isEverywhere, $"every command is applied everywhere, up to {last}: {string.Join("; ", group.Members.Select(static member => member.ToString()))}");
        Check.That(TicksUntil(IsReadConfirmed) <= TicksMax, "a read in quiet times is confirmed");
    }

    private bool IsReadConfirmed()
    {
        if (group.Members.Any(static member => member.ConfirmedReads.Any(static read => read.Id < 0)))
        {
            return true;
        }

        if (HasLeader())
        {
            group.Read(group.Leader!, --_lastRead);
        }

        return false;
    }

    /// <summary>Delivers messages and completes writes until none are left.</summary>
    public void Settle()
    {
        var delivered = 0;
        while (group.InFlight.Count > 0 || group.Members.Any(static member => member is { IsRunning: true, Writing: not null }))
        {
            // Complete each member's local work before it receives more messages.
            foreach (var member in group.Members.Where(static member => member.IsRunning))
            {
                group.CompleteWrite(member);
                group.CompleteFetch(member);
            }

            var messages = group.InFlight.ToArray();
            group.InFlight.Clear();
            foreach (var message in messages)
            {
                group.Deliver(message);
                Check.That(++delivered < MessagesMax, "a group comes to rest between two ticks");
            }
        }
    }

    /// <summary>Ticks until the condition holds and returns the number of ticks; more than <see cref="TicksMax"/> if it never does.</summary>
    public int TicksUntil(Func<bool> isSo)
    {
        var ticks = 0;
        for (Settle(); !isSo() && ticks <= TicksMax; ticks++)
        {
            foreach (var member in group.Members.Where(static member => member.IsRunning))
            {
                group.Tick(member);
                group.TryEndPassive(member);
            }

            Settle();
        }

        return ticks;
    }

    /// <summary>The members according to the leader. A removed member may never learn of its removal.</summary>
    private IEnumerable<SimulatedMember> Everyone() => group.Leader!.Core!.Log.Membership.Everyone.Select(member => group.Members[member]);

    private bool HasLeader() => group.Leader is { IsRunning: true, Core.KnowsCommitted: true };
}
