using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Mutations;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Mutations;

/// <summary>
/// Whether a replica writes a row, for each state of the replica and each <see cref="Route"/>. The columns are in the order of the routes,
/// and the cells are those of <see cref="RowSender.Outcome"/>.
/// </summary>
public sealed class WriteRuleTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    //                       write      replay     backup readRep exchange new    repeated accepted other  recall
    [InlineData("usual:      yes        yes        yes    yes     yes      yes    yes      yes      yes    yes")]
    [InlineData("dropped:    Stale      yes        Failed Stale   yes      no     yes      yes      yes    yes")]
    [InlineData("discarded:  Stale      Stale      Stale  Stale   Stale    Stale  Stale    Stale    Stale  no")]
    [InlineData("given up:   Moved      Moved      Failed Moved   Failed   Moved  Moved    Moved    Moved  no")]
    [InlineData("uncleared:  Moved      Moved      Failed Moved   Failed   Failed Failed   Failed   Failed no")]
    [InlineData("aged:       Stale      Stale      Failed yes     yes      Stale  yes      yes      Stale  no")]
    [InlineData("floor:      Stale      Stale      Failed yes     yes      Stale  yes      yes      Stale  no")]
    [InlineData("horizon:    Stale      Stale      Failed yes     yes      Stale  yes      Stale    Stale  no")]
    [InlineData("swept:      Stale      Stale      Failed Stale   Failed   Stale  yes      Stale    Stale  no")]
    [InlineData("early:      Stale      Stale      Failed yes     yes      Stale  yes      Stale    Stale  no")]
    [InlineData("expired:    Stale      yes        Failed yes     yes      Stale  yes      yes      Stale  no")]
    [InlineData("lost:       yes        yes        yes    Stale   yes      Failed Failed   Failed   Failed yes")]
    [InlineData("lost early: Overloaded Incomplete Failed Stale   yes      Failed Failed   Failed   Failed no")]
    [InlineData("reset:      Stale      Stale      Failed yes     yes      Stale  yes      Stale    Stale  no")]
    [InlineData("future:     Stale      Stale      Failed yes     yes      Stale  yes      yes      Stale  no")]
    public Task A_row_arrives(string line) => CheckAsync(line, static async (sender, state) =>
    {
        await EnterAsync(sender.Replica, state);
        sender.Send();
    });

    /// <summary>Here the sender's epoch and its incarnation of the replica are those from before the change.</summary>
    [Theory]
    //                       write      replay     backup readRep exchange new    repeated accepted other  recall
    [InlineData("usual:      yes        yes        yes    yes     yes      yes    yes      yes      yes    yes")]
    [InlineData("dropped:    Stale      yes        Failed Stale   yes      no     yes      yes      yes    yes")]
    [InlineData("discarded:  Stale      Stale      Failed Stale   Failed   no     no       Stale    Stale  no")]
    [InlineData("given up:   Moved      Moved      Failed Moved   Failed   no     no       Moved    Moved  no")]
    [InlineData("placed:     Moved      Moved      Failed Moved   yes      no     no       yes      yes    yes")]
    [InlineData("floor:      Stale      Stale      Failed yes     yes      Stale  yes      yes      Stale  no")]
    [InlineData("swept:      Stale      Stale      Failed Stale   Failed   Stale  yes      Stale    Stale  no")]
    [InlineData("lost:       yes        yes        yes    Stale   Failed   yes    yes      yes      yes    yes")]
    [InlineData("lost early: Overloaded Incomplete Failed Stale   Failed   Stale  yes      yes      Stale  no")]
    [InlineData("reset:      Moved      Moved      Failed Moved   Failed   no     no       Stale    Stale  no")]
    public Task The_state_changes_while_a_row_waits_for_the_writer(string line) => CheckAsync(line, static async (sender, state) =>
    {
        sender.Replica.Hold = true;
        sender.Send();
        sender.Replica.Hold = false;
        await EnterAsync(sender.Replica, state);
        sender.Replica.Complete(sender.Replica.Held.Dequeue());
    });

    [Fact]
    public void A_decision_allocates_nothing()
    {
        var replica = new ReplicaFixture { IsBootstrapped = true };
        foreach (var kind in Enum.GetValues<OriginKind>())
        {
            Allocation.AssertAtMost(0, () => replica.Refuses(new RowOrigin(kind, Now)), () => kind.ToString());
        }
    }

    private static async Task CheckAsync(string line, Func<RowSender, string, Task> run)
    {
        var (state, expected) = (line.Split(':')[0], line.Split(':')[1]);
        var routes = Enum.GetValues<Route>();
        var found = new List<string>();
        foreach (var route in routes)
        {
            using var sender = new RowSender(route);
            await run(sender, state);
            found.Add(sender.Outcome());
        }

        var cells = expected.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(routes.Length, cells.Length);
        var wrong = routes.Where((_, i) => cells[i] != found[i]).Select(route => $"{route}: {found[(int)route]}").ToList();
        Assert.True(wrong.Count == 0, string.Join(", ", wrong));
    }

    private static async Task EnterAsync(ReplicaFixture replica, string state)
    {
        switch (state)
        {
            case "dropped":
                replica.Drop();
                break;
            case "discarded":
                replica.Truncate();
                break;
            case "given up":
                replica.Change(static metadata => metadata with { Nodes = metadata.Nodes.Remove(Self) });
                break;
            case "uncleared":
                // The node is new to the range, and has not yet deleted the rows of an earlier tenure.
                replica.Change(JoinAgain);
                break;
            case "placed":
                replica.Change(static now => now with { Ring = now.Ring with { LeastPlaced = new(now.Epoch.Value + 1) } });
                break;
            case "aged":
                replica.Time.Advance(11 * Day);
                break;
            case "floor":
                // Only the floor has passed the row, because the clock has gone back since.
                await replica.Horizons.Exchanges.BeginAsync(Table, replica.Group, Second, SetClock(replica, 11 * Day), null, default);
                SetClock(replica, 2 * Day);
                break;
            case "horizon":
                await replica.RaiseHorizonAsync(SetClock(replica, 30 * Day));
                break;
            case "swept":
                await EnterAsync(replica, "horizon");
                await replica.Horizons.BeginSweepAsync(Table, replica.Group);
                break;
            case "early":
                // An early horizon that was adopted from another replica has passed the row, and the floor has not.
                replica.SetSweep(ExpirySweep.Early);
                var horizon = SetClock(replica, Hour);
                SetClock(replica, 2 * Hour);
                replica.Horizons.Exchanges.Learn(Table, new Token(5), horizon, replica.Current.Epoch);
                break;
            case "expired":
                replica.SetOptions(static options => options with { MaxTimeToLiveSeconds = 3_600 });
                await replica.Horizons.AdvanceByTimeAsync(Table, replica.Group, SetClock(replica, Day), static _ => false);
                break;
            case "lost":
                await replica.Horizons.RecordDataLossAsync(1_000);
                break;
            case "lost early":
                // The row is old enough to be behind an early horizon, which the replica may have lost with its writes.
                replica.SetSweep(ExpirySweep.Early);
                SetClock(replica, Hour);
                await EnterAsync(replica, "lost");
                break;
            case "reset":
                // Wrong clocks had moved the floor ahead, and the row is from before the reset.
                await EnterAsync(replica, "horizon");
                replica.ResetFloors(SetClock(replica, Hour));
                break;
            case "future":
                // A wrong clock has dated the row.
                replica.ResetFloors(SetClock(replica, -Day));
                break;
            default:
                Assert.Equal("usual", state);
                break;
        }
    }

    /// <summary>Sets the replica's clock to that long after the row's creation, and returns its time.</summary>
    private static CreationTime SetClock(ReplicaFixture replica, TimeSpan age)
    {
        var now = new CreationTime(Now.Milliseconds + (long)age.TotalMilliseconds);
        replica.Time.AdjustTime(DateTimeOffset.FromUnixTimeMilliseconds(now.Milliseconds));
        return now;
    }

    private static ClusterMetadata JoinAgain(ClusterMetadata metadata)
    {
        var nodes = metadata.Nodes;
        var without = metadata with { FormatLevel = FormatLevel.Newest, Nodes = nodes.SetItem(Self, nodes[Self] with { Tokens = [] }) };
        var tokens = nodes.ToImmutableSortedDictionary(static node => node.Key, static node => node.Value.Tokens);
        return MetadataTransition.Apply(without, new BeginRingChange(without.Ring.Epoch, tokens)).Metadata;
    }
}
