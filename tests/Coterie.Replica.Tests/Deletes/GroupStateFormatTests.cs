using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Checks the bytes of <see cref="GroupState"/> against docs/formats.md, and decodes them again.</summary>
public sealed class GroupStateFormatTests
{
    private const string First = "00000001000000000000000000000000";
    private const string Second = "00000002000000000000000000000000";

    private static readonly NodeId[] Nodes = [new(new Guid(1, 0, 0, new byte[8])), new(new Guid(2, 0, 0, new byte[8]))];

    [Fact]
    public void Incomplete_and_fresh_group_states_match_their_golden_bytes()
    {
        var deletes = new GroupDeletes(PairCuts.From([0, 3], [900]), new CreationTime(800), new CreationTime(700), IsIncomplete: true);
        AssertIs(
            new GroupState([.. Nodes], deletes, new CreationTime(600), [Nodes[1]]),
            $"01 01 0000000000000258 00000000000002BC 02 {First} {Second} 01 {Second} 02 0000000000000000 0000000000000003 0000000000000384 0000000000000320");
        AssertIs(
            GroupState.Fresh([Nodes[0]]),
            $"01 00 0000000000000000 0000000000000000 01 {First} 00 01 0000000000000000 0000000000000000 0000000000000000");
    }

    private static void AssertIs(GroupState state, string bytes)
    {
        var golden = bytes.Replace(" ", "", StringComparison.Ordinal);
        Assert.Equal(golden, Convert.ToHexString(state.ToBytes()));
        var read = GroupState.Read(Convert.FromHexString(golden));
        Assert.Equal(state.Nodes, read.Nodes);
        Assert.Equal(state.Exchanged, read.Exchanged);
        Assert.Equal(state, read with { Nodes = state.Nodes, Exchanged = state.Exchanged });
    }
}
