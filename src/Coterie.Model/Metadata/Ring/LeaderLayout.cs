using System.Collections.Immutable;

namespace Coterie.Model.Metadata.Ring;

/// <summary>A token range, from the previous span's end to <paramref name="End"/>, and the Raft group that owns it.</summary>
public readonly record struct GroupSpan(Token End, GroupId Group);

/// <summary>Maps the ranges of leader-based keyspaces to Raft groups, and groups to members. Until ranges first move, the layout is derived from the nodes'
/// tokens and not stored. After that, a range moves by changing its group's members, not by changing its group. Immutable.</summary>
/// <param name="Groups">The Raft groups that own at least one range.</param>
/// <param name="Keyspaces">Each keyspace's spans in token order; the last ends at the end of the ring.</param>
public sealed record LeaderLayout(ImmutableSortedDictionary<GroupId, RaftRoster> Groups, ImmutableSortedDictionary<string, ImmutableArray<GroupSpan>> Keyspaces)
{
    private static LeaderLayout Empty { get; } = new(ImmutableSortedDictionary<GroupId, RaftRoster>.Empty, ImmutableSortedDictionary.Create<string, ImmutableArray<GroupSpan>>(StringComparer.Ordinal));

    /// <summary>Derives the layout from the nodes' tokens, so that the layout can be stored before the tokens change.</summary>
    public static LeaderLayout Of(ClusterMetadata metadata)
    {
        var layout = Empty;
        foreach (var keyspace in metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased))
        {
            layout = layout.With(keyspace.Name, PlacedRange.AllOf(metadata, keyspace), static (_, nodes) => GroupId.Of(nodes));
        }

        return layout;
    }

    /// <summary>Updates the layout: removes keyspaces that no longer exist, and lays out keyspaces without tables by the current tokens.</summary>
    public LeaderLayout After(ClusterMetadata metadata)
    {
        var layout = Lasting(metadata);
        foreach (var keyspace in metadata.Stored.Values.Where(keyspace => keyspace.IsLeaderBased && !layout.Keyspaces.ContainsKey(keyspace.Name)))
        {
            var nodes = metadata.Nodes.Values.Where(node => !metadata.Ring.Leaving.Contains(node.Id));
            layout = layout.With(keyspace.Name, PlacedRange.AllOf(nodes, keyspace.Replication), (groups, replicas) => Existing(groups, replicas) ?? GroupId.Of(replicas, metadata.Epoch));
        }

        var kept = layout.Keyspaces.Values.SelectMany(static spans => spans).Select(static span => span.Group).ToHashSet();
        kept.UnionWith(layout.Groups.Where(pair => !pair.Value.HasBegun && kept.Contains(pair.Key)).Select(static pair => pair.Value.Parent!.Value.Group).ToList());
        layout = layout with { Groups = layout.Groups.Where(pair => kept.Contains(pair.Key)).ToImmutableSortedDictionary(static pair => pair.Key, pair => layout.WithParent(pair.Value, kept)) };
        return IsSame(layout) ? this : layout;
    }

    /// <summary>The layout of the keyspaces that have tables. A move or a split for any other would be undone by the next change.</summary>
    public LeaderLayout Lasting(ClusterMetadata metadata) =>
        this with { Keyspaces = Keyspaces.RemoveRange(Keyspaces.Keys.Where(name => !IsKept(metadata, name))) };

    /// <summary>The keyspaces with a range in any of these groups.</summary>
    public IEnumerable<string> KeyspacesOf(IEnumerable<GroupId> groups)
    {
        var wanted = groups.ToHashSet();
        return Keyspaces.Where(pair => pair.Value.Any(span => wanted.Contains(span.Group))).Select(static pair => pair.Key);
    }

    /// <summary>Returns the layout with a keyspace renamed.</summary>
    internal LeaderLayout Renamed(string name, string to) => Keyspaces.TryGetValue(name, out var spans) ? this with { Keyspaces = Keyspaces.Remove(name).Add(to, spans) } : this;

    /// <summary>Whether the group has a split-off child group that has not started. If so, the group can neither change members nor split.</summary>
    public bool IsDividing(GroupId group) => DividedSince(group) is not null;

    /// <summary>The epoch at which the group's unfinished split began; null if there is none.</summary>
    public Epoch? DividedSince(GroupId group) => Groups.Values.Where(roster => !roster.HasBegun && roster.Parent?.Group == group).Max(static roster => roster.Parent?.Since);

    /// <summary>The last epoch at which a child group was split off or started. Both events change range ownership.</summary>
    public Epoch PartsChangedAt(GroupId group) => Groups.Values
        .Where(roster => roster.Parent?.Group == group)
        .Select(static roster => roster.Parent?.Begun ?? roster.Parent?.Since ?? Epoch.Zero).DefaultIfEmpty(Epoch.Zero).Max();

    /// <summary>
    /// Returns the layout with a Raft group split. Null if the group is unknown, is changing members, or would not be split.
    /// </summary>
    /// <param name="epoch">The epoch of the metadata entry that splits it.</param>
    internal LeaderLayout? After(DivideGroup divide, Epoch epoch)
    {
        var (group, at, name) = divide;
        if (!Groups.TryGetValue(group, out var roster) || !roster.IsAtRest || IsDividing(group)
            || at.IsEmpty == name is null || !at.Zip(at.Skip(1)).All(static pair => pair.First.CompareTo(pair.Second) < 0))
        {
            return null;
        }

        var founders = RaftRoster.Of(roster.In(roster.Present)) with { Parent = new GroupPart(group, epoch) };
        var keyspaces = Keyspaces.ToImmutableSortedDictionary(
            static pair => pair.Key,
            pair => name is null ? Divided(pair.Value, group, at, epoch) : pair.Key == name ? Given(pair.Value, group, epoch) : pair.Value,
            StringComparer.Ordinal);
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

    /// <summary>The fraction of the ring that each Raft group owns, summed over all keyspaces.</summary>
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

    /// <summary>Returns the roster with its parent group replaced by the nearest ancestor that still owns ranges; with no parent if none does.</summary>
    private RaftRoster WithParent(RaftRoster roster, HashSet<GroupId> kept)
    {
        while (roster.Parent is { } parent && !kept.Contains(parent.Group))
        {
            roster = roster with { Parent = Groups.GetValueOrDefault(parent.Group)?.Parent is { } next ? parent with { Group = next.Group } : null };
        }

        return roster;
    }

    private static bool IsKept(ClusterMetadata metadata, string name) => metadata.Stored.TryGetValue(name, out var keyspace) && keyspace.IsLeaderBased && !keyspace.Tables.IsEmpty;

    private static GroupId? Existing(ImmutableSortedDictionary<GroupId, RaftRoster> groups, IReadOnlyList<NodeId> nodes)
    {
        foreach (var (group, roster) in groups)
        {
            if (roster.IsAtRest && roster.In(roster.Present).Order().SequenceEqual(nodes.Order()))
            {
                return group;
            }
        }

        return null;
    }

    private LeaderLayout With(string keyspace, IReadOnlyList<PlacedRange> ranges, Func<ImmutableSortedDictionary<GroupId, RaftRoster>, IReadOnlyList<NodeId>, GroupId> name)
    {
        var groups = Groups;
        var spans = new List<GroupSpan>();
        foreach (var range in ranges)
        {
            var nodes = range.Present.Select(static node => node.Id).ToList();
            var group = name(groups, nodes);
            groups = groups.ContainsKey(group) ? groups : groups.Add(group, RaftRoster.Of(nodes));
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
