using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;

namespace Coterie.Model.Metadata.Ring;

/// <summary>A period during which the same nodes hold the same ranges. Tombstone GC state is kept per tenure (<c>Coterie.Replica.Deletes</c>), because repair
/// that nodes did on their existing ranges proves nothing about a range that moves to them later.</summary>
/// <param name="Name">A unique id. 0 if the replicas have held the ranges since bootstrap, in which case their node ids identify the tenure.</param>
/// <param name="Began">The epoch at which the tenure began.</param>
/// <param name="Table">The next unassigned storage id when the tenure began.</param>
/// <param name="Before">The earlier tenures of these ranges, newest first; the oldest may be omitted.</param>
/// <param name="Joined">The replicas that joined these ranges, and when. All other replicas have held the ranges from the start.</param>
public sealed record Tenure(UInt128 Name, Epoch Began, uint Table, ImmutableArray<PastTenure> Before, ImmutableSortedDictionary<NodeId, Joining> Joined)
{
    /// <summary>The number of past tenures kept. A node that has missed more tenures than this must receive the ranges' data again.</summary>
    public const int BeforeMax = 12;

    /// <summary>The current and pending replicas of ranges whose move was deferred because a node was unreachable. Null for all other ranges, whose replicas
    /// follow from the tokens.</summary>
    public RangeReplicas? HeldBack { get; init; }

    /// <summary>
    /// The key by which snapshots deduplicate tenures. Below <see cref="TenureMap.NamedSince"/> the name is not unique: if a keyspace was
    /// created during a ring change, its ranges whose move was deferred have name 0, like those that never moved.
    /// </summary>
    internal (UInt128 Name, RangeReplicas? HeldBack) Identity => (Name, HeldBack);

    /// <summary>The tenure of all ranges that have never moved.</summary>
    public static Tenure First { get; } = new(0, Epoch.Zero, 0, [], ImmutableSortedDictionary<NodeId, Joining>.Empty);

    /// <summary>Computes the tenure id of replicas that have held their ranges since bootstrap.</summary>
    /// <param name="nodes">The replicas, sorted by id.</param>
    public static UInt128 NameOf(IEnumerable<NodeId> nodes) => BinaryPrimitives.ReadUInt128BigEndian(XxHash128.Hash(Encoding.UTF8.GetBytes(string.Join(' ', nodes))));

    /// <summary>Starts the next tenure, after the ranges' replicas or their roles have changed.</summary>
    /// <param name="epoch">The epoch of the metadata entry that changes them.</param>
    /// <param name="nextStorageId">The next unassigned storage id; tables from it on do not exist yet.</param>
    internal Tenure Next(Epoch epoch, uint nextStorageId, RangeReplicas before, RangeReplicas after)
    {
        var last = new PastTenure(Name == 0 ? NameOf(before.All) : Name, Began);
        var joined = ImmutableSortedDictionary.CreateBuilder<NodeId, Joining>();
        foreach (var node in after.All)
        {
            if (!before.All.Contains(node))
            {
                joined[node] = new Joining(epoch, nextStorageId);
            }
            else if (Joined.TryGetValue(node, out var since))
            {
                joined[node] = since;
            }
        }

        return new Tenure(NameOf(last.Name, epoch, after), epoch, nextStorageId, [last, .. Before.Take(BeforeMax - 1)], joined.ToImmutable()) { HeldBack = HeldBack };
    }

    private static UInt128 NameOf(UInt128 last, Epoch epoch, RangeReplicas replicas) => BinaryPrimitives.ReadUInt128BigEndian(
        XxHash128.Hash(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{last:x32} {epoch} {string.Join(' ', replicas.Present)} > {string.Join(' ', replicas.ToCome)}"))));
}

/// <summary>A <see cref="Tenure"/> that is over.</summary>
public readonly record struct PastTenure(UInt128 Name, Epoch Began);

/// <summary>When a node became a replica of a range.</summary>
/// <param name="Table">The next unassigned storage id at that time. The node has missed no writes of tables from this id on.</param>
public readonly record struct Joining(Epoch Epoch, uint Table);
