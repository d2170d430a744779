using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// The time in which the same nodes keep the same ranges. What is known about deletes belongs to one (<c>Coterie.Replica.Deletes</c>): a range that comes to nodes which
/// keep others already has not been through the same exchanges, and must not be taken for one that has.
/// </summary>
/// <param name="Name">Never given twice. 0: they have kept them ever since the cluster was formed, and are name enough.</param>
/// <param name="Began">The epoch that began it.</param>
/// <param name="Table">The first storage id that had not been given then.</param>
/// <param name="Before">Those that came before for these ranges, the last first; not all of them, if there were many.</param>
/// <param name="Joined">Who has come to these ranges, and when. All others have kept them from the beginning.</param>
public sealed record Tenure(UInt128 Name, Epoch Began, uint Table, ImmutableArray<PastTenure> Before, ImmutableSortedDictionary<NodeId, Joining> Joined)
{
    /// <summary>So many are remembered: a node that has been away for longer has its ranges filled anew.</summary>
    public const int BeforeMax = 12;

    /// <summary>
    /// Who keeps its ranges and who will, whatever the tokens say: when others moved, somebody did not answer without whom these cannot. Null: it follows from the tokens.
    /// </summary>
    public RangeKeepers? HeldBack { get; init; }

    /// <summary>Of all ranges that have never moved.</summary>
    public static Tenure First { get; } = new(0, Epoch.Zero, 0, [], ImmutableSortedDictionary<NodeId, Joining>.Empty);

    /// <summary>The name of those that have kept ranges ever since the cluster was formed.</summary>
    /// <param name="nodes">In order of their ids.</param>
    public static UInt128 NameOf(IEnumerable<NodeId> nodes) => BinaryPrimitives.ReadUInt128BigEndian(XxHash128.Hash(Encoding.UTF8.GetBytes(string.Join(' ', nodes))));

    /// <summary>Others keep these ranges from now on, or the same in another role.</summary>
    /// <param name="epoch">Of the entry that says so.</param>
    /// <param name="nextStorageId">Tables from this one on do not exist yet.</param>
    internal Tenure Next(Epoch epoch, uint nextStorageId, RangeKeepers before, RangeKeepers after)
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

    private static UInt128 NameOf(UInt128 last, Epoch epoch, RangeKeepers keepers) => BinaryPrimitives.ReadUInt128BigEndian(
        XxHash128.Hash(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{last:x32} {epoch} {string.Join(' ', keepers.Present)} > {string.Join(' ', keepers.ToCome)}"))));
}

/// <summary>A <see cref="Tenure"/> that is over.</summary>
public readonly record struct PastTenure(UInt128 Name, Epoch Began);

/// <summary>When a node came to keep a range.</summary>
/// <param name="Table">The first storage id that had not been given then: of tables from there on it has missed nothing.</param>
public readonly record struct Joining(Epoch Epoch, uint Table);
