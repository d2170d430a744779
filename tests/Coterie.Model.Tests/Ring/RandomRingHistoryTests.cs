using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>Applies random changes of members and keyspaces in any order, also in the middle of a ring change.</summary>
public sealed class RandomRingHistoryTests
{
    private const int NodesMax = 8;

    /// <summary>The tokens of the nodes: node n has the token 100 × n.</summary>
    private static readonly List<Token> Tokens = [.. Enumerable.Range(1, NodesMax + 1).Select(static number => new Token(100 * number))];

    [Fact]
    public void Replicas_change_only_at_the_end_of_a_move_and_a_node_with_a_snapshot_agrees()
    {
        for (var seed = 0; seed < 150; seed++)
        {
            var random = new Random(seed);
            var form = new FormCluster(
                TestSchema.Bootstrap.ClusterId, "test", [.. Enumerable.Range(1, 4).Select(static n => Node(n, 100 * n))]);
            var level = seed % 3 == 0 ? new(11) : FormatLevel.Newest;
            var metadata = TestSchema.After(ClusterMetadata.Empty, form with { FormatLevel = level });
            var fromSnapshots = metadata;
            for (var step = 0; step < 80; step++)
            {
                var (before, change) = (Places(metadata), step == 50 ? new RaiseFormatLevel(FormatLevel.Newest) : Draw(random, metadata));
                var absent = metadata.FormatLevel >= new FormatLevel(12) ? metadata.Ring.Change?.Absent ?? [] : [];
                metadata = TestSchema.After(metadata, change);
                fromSnapshots = TestSchema.After(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(fromSnapshots)), change);
                var (after, at) = (Places(metadata), $"seed {seed}, step {step}, {change}");

                Assert.True(after.SequenceEqual(Places(fromSnapshots)), $"{at}: a node with a snapshot has other ranges");
                foreach (var (key, now) in after)
                {
                    Assert.False(now is { Replicas.Step: not null } && now.Tenure == 0, $"{at}: {key} moves under the first tenure");
                    if (before.TryGetValue(key, out var was) && !was.Replicas.Present.SequenceEqual(now.Replicas.Present))
                    {
                        var hasMoved = was.Replicas.Step == RingStep.Joint && was.Replicas.ToCome.SequenceEqual(now.Replicas.Present);
                        Assert.True(hasMoved, $"{at}: {key} has other replicas without a move");
                        var added = now.Replicas.Present.Except(was.Replicas.Present);
                        Assert.False(absent.Overlaps(added), $"{at}: {key} has an absent new replica");
                    }
                }
            }
        }
    }

    private static MetadataChange Draw(Random random, ClusterMetadata metadata)
    {
        var (node, keyspace, ring) = (random.Next(1, NodesMax + 1), $"k{random.Next(3)}", metadata.Ring);
        return random.Next(20) switch
        {
            0 or 1 => new AddNode(Node(node)),
            2 => new RemoveNode(Id(node), IsGone: false),
            3 or 4 => new CreateKeyspace(TestSchema.Keyspace(keyspace, random.Next(1, 4)), false),
            5 or 6 =>
                new CreateTable(new TableSchema(keyspace, "t", NewId(random), default, TestSchema.Columns, TableOptions.Default), false),
            7 => new AlterKeyspace(keyspace, false, new SimpleStrategy(random.Next(1, 4)), null, null),
            8 => new DropKeyspace(keyspace, false) { DroppedAt = DateTimeOffset.UnixEpoch.AddDays(metadata.Epoch.Value) },
            9 => new UndropKeyspace(metadata.DroppedKeyspaces.Keys.LastOrDefault("none"), keyspace),
            10 => new StepRingChange(ring.Epoch, random.Next(2) == 0 ? RingMove.GoBack : RingMove.Cancel),
            < 15 when ring.Change is { Step: RingStep.Filling } => Without(metadata, node),
            _ => ring.Change is { } change
                ? new StepRingChange(ring.Epoch, change.Step == RingStep.Filling ? RingMove.Join : RingMove.Finish)
                : Begin(metadata, [.. Enumerable.Range(1, NodesMax).Where(Stays).Select(static n => (n, 100L * n))]),
        };

        bool Stays(int number) => metadata.Nodes.ContainsKey(Id(number)) && !ring.Leaving.Contains(Id(number));
    }

    private static Guid NewId(Random random) => new(random.Next(), 0, 0x4000, new byte[8]);

    /// <summary>The tenure and the replicas of each stored table at each token.</summary>
    private static ImmutableSortedDictionary<(uint Table, long Token), (UInt128 Tenure, RangeReplicas Replicas)> Places(
        ClusterMetadata metadata) => (
        from keyspace in metadata.Stored.Values
        let ranges = PlacedRange.AllOf(metadata, keyspace)
        from table in keyspace.Tables.Values
        from token in Tokens
        let range = ranges.First(range => range.End.CompareTo(token) >= 0)
        select KeyValuePair.Create((table.StorageId.Value, token.Value), (range.Tenure.Name, RangeReplicas.Of(range))))
        .ToImmutableSortedDictionary();
}
