using System.Collections.Immutable;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The tokens up to <paramref name="End"/>, from where the span before it ends, and the group that keeps them.</summary>
public readonly record struct GroupSpan(Token End, GroupId Group);

/// <summary>
/// Which groups keep the rows of leader-based keyspaces, and who sits in them. Until ranges first move both follow from the tokens of the nodes, and nothing is written down; from then on a group keeps its
/// ranges, and other nodes come into it. Immutable.
/// </summary>
/// <param name="Groups">Those that keep something.</param>
/// <param name="Keyspaces">By name, in order of tokens; the last ends with the ring.</param>
public sealed record LeaderLayout(ImmutableSortedDictionary<GroupId, GroupSeats> Groups, ImmutableSortedDictionary<string, ImmutableArray<GroupSpan>> Keyspaces)
{
    private static LeaderLayout Empty { get; } = new(ImmutableSortedDictionary<GroupId, GroupSeats>.Empty, ImmutableSortedDictionary.Create<string, ImmutableArray<GroupSpan>>(StringComparer.Ordinal));

    /// <summary>What follows from the tokens, written down before they change.</summary>
    public static LeaderLayout Of(ClusterMetadata metadata)
    {
        var layout = Empty;
        foreach (var keyspace in metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased))
        {
            layout = layout.With(keyspace.Name, PlacedRange.AllOf(metadata, keyspace), static (_, nodes) => GroupId.Of(nodes));
        }

        return layout;
    }

    /// <summary>As of other metadata: who has been dropped goes, and what has no tables yet is placed by the tokens as they are now.</summary>
    public LeaderLayout After(ClusterMetadata metadata)
    {
        var layout = this with { Keyspaces = Keyspaces.RemoveRange(Keyspaces.Keys.Where(name => !IsKept(metadata, name))) };
        foreach (var keyspace in metadata.Stored.Values.Where(keyspace => keyspace.IsLeaderBased && !layout.Keyspaces.ContainsKey(keyspace.Name)))
        {
            var nodes = metadata.Nodes.Values.Where(node => !metadata.Ring.Leaving.Contains(node.Id));
            layout = layout.With(keyspace.Name, PlacedRange.AllOf(nodes, keyspace.Replication), (groups, keepers) => Existing(groups, keepers) ?? GroupId.Of(keepers, metadata.Epoch));
        }

        var kept = layout.Keyspaces.Values.SelectMany(static spans => spans).Select(static span => span.Group).ToHashSet();
        kept.UnionWith(layout.Groups.Where(pair => !pair.Value.HasBegun && kept.Contains(pair.Key)).Select(static pair => pair.Value.Parent!.Value.Group).ToList());
        layout = layout with { Groups = layout.Groups.Where(pair => kept.Contains(pair.Key)).ToImmutableSortedDictionary(static pair => pair.Key, pair => layout.WithParent(pair.Value, kept)) };
        return IsSame(layout) ? this : layout;
    }

    /// <summary>The same when the keyspace has another name.</summary>
    internal LeaderLayout Renamed(string name, string to) => Keyspaces.TryGetValue(name, out var spans) ? this with { Keyspaces = Keyspaces.Remove(name).Add(to, spans) } : this;

    /// <summary>A part of the group's ranges is another's that has not begun: so long its members stay, and it is not divided again.</summary>
    public bool IsDividing(GroupId group) => DividedSince(group) is not null;

    /// <summary>Since when that is so; null: it is not.</summary>
    public Epoch? DividedSince(GroupId group) => Groups.Values.Where(seats => !seats.HasBegun && seats.Parent?.Group == group).Max(static seats => seats.Parent?.Since);

    /// <summary>When another group last got a part of this one's ranges, or began with it: by both, who has them is agreed between two nodes.</summary>
    public Epoch PartsChangedAt(GroupId group) => Groups.Values.Where(seats => seats.Parent?.Group == group).Select(static seats => seats.Parent?.Begun ?? seats.Parent?.Since ?? Epoch.Zero).DefaultIfEmpty(Epoch.Zero).Max();

    /// <summary>The same with a group divided. Null: there is none such, or its members are changing, or that would not divide it.</summary>
    /// <param name="epoch">Of the entry that does it.</param>
    internal LeaderLayout? After(DivideGroup divide, Epoch epoch)
    {
        var (group, at, name) = divide;
        if (!Groups.TryGetValue(group, out var seats) || !seats.IsAtRest || IsDividing(group) || at.IsEmpty == name is null || !at.Zip(at.Skip(1)).All(static pair => pair.First.CompareTo(pair.Second) < 0))
        {
            return null;
        }

        var founders = GroupSeats.Of(seats.In(seats.Present)) with { Parent = new GroupPart(group, epoch) };
        var keyspaces = Keyspaces.ToImmutableSortedDictionary(static pair => pair.Key, pair => name is null ? Divided(pair.Value, group, at, epoch) : pair.Key == name ? Given(pair.Value, group, epoch) : pair.Value, StringComparer.Ordinal);
        var parts = keyspaces.Values.SelectMany(static spans => spans).Select(static span => span.Group).Distinct().Where(one => !Groups.ContainsKey(one));
        return keyspaces.Values.All(spans => spans.All(span => span.Group != group)) ? null : new LeaderLayout(Groups.AddRange(parts.Select(part => KeyValuePair.Create(part, founders))), keyspaces);
    }

    private static ImmutableArray<GroupSpan> Given(ImmutableArray<GroupSpan> spans, GroupId group, Epoch epoch) =>
        [.. spans.Select(span => span.Group == group ? span with { Group = group.Part(epoch, 1) } : span)];

    private static ImmutableArray<GroupSpan> Divided(ImmutableArray<GroupSpan> spans, GroupId group, ImmutableArray<Token> at, Epoch epoch)
    {
        var divided = ImmutableArray.CreateBuilder<GroupSpan>();
        var start = Token.Minimum;
        foreach (var span in spans)
        {
            if (span.Group == group)
            {
                foreach (var end in at.Where(end => end.CompareTo(start) > 0 && end.CompareTo(span.End) < 0))
                {
                    divided.Add(new GroupSpan(end, PartOf(end)));
                }
            }

            divided.Add(span.Group == group ? span with { Group = PartOf(span.End) } : span);
            start = span.End;
        }

        return divided.ToImmutable();

        GroupId PartOf(Token last) => at.Count(end => end.CompareTo(last) < 0) is > 0 and var part ? group.Part(epoch, part) : group;
    }

    /// <summary>The fraction of the ring that the group keeps, over all keyspaces.</summary>
    public ImmutableSortedDictionary<GroupId, double> Weights()
    {
        var weights = new SortedDictionary<GroupId, double>();
        foreach (var spans in Keyspaces.Values)
        {
            var start = Token.Minimum;
            foreach (var span in spans)
            {
                weights[span.Group] = weights.GetValueOrDefault(span.Group) + (((double)span.End.Value - start.Value) / Math.ScaleB(1, 64));
                start = span.End;
            }
        }

        return weights.ToImmutableSortedDictionary();
    }

    /// <summary>Where the group that a part is from keeps nothing any more, the part is from that one's.</summary>
    private GroupSeats WithParent(GroupSeats seats, HashSet<GroupId> kept)
    {
        while (seats.Parent is { } parent && !kept.Contains(parent.Group))
        {
            seats = seats with { Parent = Groups.GetValueOrDefault(parent.Group)?.Parent is { } next ? parent with { Group = next.Group } : null };
        }

        return seats;
    }

    private static bool IsKept(ClusterMetadata metadata, string name) => metadata.Stored.TryGetValue(name, out var keyspace) && keyspace.IsLeaderBased && !keyspace.Tables.IsEmpty;

    private static GroupId? Existing(ImmutableSortedDictionary<GroupId, GroupSeats> groups, IReadOnlyList<NodeId> nodes)
    {
        foreach (var (group, seats) in groups)
        {
            if (seats.IsAtRest && seats.In(seats.Present).Order().SequenceEqual(nodes.Order()))
            {
                return group;
            }
        }

        return null;
    }

    private LeaderLayout With(string keyspace, IReadOnlyList<PlacedRange> ranges, Func<ImmutableSortedDictionary<GroupId, GroupSeats>, IReadOnlyList<NodeId>, GroupId> name)
    {
        var groups = Groups;
        var spans = new List<GroupSpan>();
        foreach (var range in ranges)
        {
            var nodes = range.Present.Select(static node => node.Id).ToList();
            var group = name(groups, nodes);
            groups = groups.ContainsKey(group) ? groups : groups.Add(group, GroupSeats.Of(nodes));
            if (spans.Count > 0 && spans[^1].Group == group)
            {
                spans.RemoveAt(spans.Count - 1);
            }

            spans.Add(new GroupSpan(range.End, group));
        }

        return new LeaderLayout(groups, Keyspaces.SetItem(keyspace, [.. spans]));
    }

    private bool IsSame(LeaderLayout other) =>
        Groups.Count == other.Groups.Count && Keyspaces.Count == other.Keyspaces.Count
        && Keyspaces.All(pair => other.Keyspaces.TryGetValue(pair.Key, out var spans) && spans.SequenceEqual(pair.Value));
}
