using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Tests.Searches;
using Coterie.Model.Formats;

namespace Coterie.Coordinator.Tests.Hints;

/// <summary>Node 0 is the row's first replica, and leaves. The next node that is no replica yet takes its place.</summary>
public sealed class HintRouteTests
{
    [Theory]
    [InlineData(1, 0, new[] { 1 }, new int[0])]
    [InlineData(1, 1, new int[0], new[] { 0 })]
    [InlineData(2, 0, new[] { 2 }, new int[0])]
    [InlineData(2, 1, new int[0], new int[0])]
    [InlineData(2, 2, new int[0], new[] { 0, 1 })]
    public void A_hint_for_a_moving_row_survives_either_end_of_the_move(int replicas, int target, int[] copies, int[] sources)
    {
        var moving = RingVersion.Formed(3, replicas, FormatLevel.Newest).Leave(0)!.BeginMove()!;

        var route = HintRoute.Of(moving.Map, TestReplicas.Node(target), RingVersion.TokenOf(0));

        Assert.False(route.HasMoved);
        Assert.Equal(copies, route.Copies.Select(RingVersion.NumberOf));
        Assert.Equal(sources, route.Sources.Select(RingVersion.NumberOf));
    }
}
