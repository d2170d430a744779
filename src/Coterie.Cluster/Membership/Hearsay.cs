using System.Buffers.Binary;
using System.IO.Hashing;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>
/// What the members of a large cluster tell each other of all members: how long ago somebody last had an answer of each, and how far each has the metadata. Two tables are
/// joined by what is newest, in any order and any number of times. Nobody vouches for itself: who cannot be asked is not alive.
/// </summary>
/// <remarks>
/// Ages travel, not times: no clock is compared with another. Each is rounded up on its way, by more than a message takes, so nothing grows younger by being passed on.
/// A table is understood by who has the same members; while the metadata is on its way some are not, and are left unread.
/// </remarks>
internal sealed class Hearsay(NodeId self)
{
    public const int HeaderBytes = 3 * sizeof(long);
    public const int BytesPerMember = 2;

    /// <summary>As bytes: what is older, or further behind, than can be said; and what is not known.</summary>
    private const int MostSaid = 254;
    private const byte Unknown = 255;

    private const long TicksPerAge = TimeSpan.TicksPerMillisecond * 100;
    private const long Never = long.MinValue;

    private readonly TrackedLock _lock = new();
    private Dictionary<NodeId, int> _places = [];
    private ulong _members;
    private long[] _heard = [];
    private long[] _epochs = [];
    private Said[] _said = [];

    /// <summary>The members of this metadata from now on; what is known of those that stay is kept.</summary>
    public void Follow(ClusterMetadata metadata)
    {
        using (_lock.Enter())
        {
            var places = new Dictionary<NodeId, int>(metadata.Nodes.Count);
            var (heard, epochs, said) = (new long[metadata.Nodes.Count], new long[metadata.Nodes.Count], new Said[metadata.Nodes.Count]);
            var hash = new XxHash64();
            Span<byte> id = stackalloc byte[16];
            foreach (var node in metadata.Nodes.Keys)
            {
                var place = places.Count;
                (heard[place], epochs[place], said[place]) = _places.TryGetValue(node, out var before) ? (_heard[before], _epochs[before], _said[before]) : (Never, 0, Said.Nothing);
                places.Add(node, place);
                node.Value.TryWriteBytes(id, bigEndian: true, out _);
                hash.Append(id);
            }

            (_places, _heard, _epochs, _said, _members) = (places, heard, epochs, said, hash.GetCurrentHashAsUInt64());
        }
    }

    /// <summary>When somebody last had an answer of the member, as far as was heard here; null: nothing was.</summary>
    public TimeSpan? LastAnswerOf(NodeId member)
    {
        using (_lock.Enter())
        {
            return _places.TryGetValue(member, out var place) && _heard[place] != Never ? new TimeSpan(_heard[place]) : null;
        }
    }

    /// <summary>The members of whom something else is to be said than at the last call: that somebody has had an answer lately, or that nobody has.</summary>
    /// <param name="ageMax">How old the last answer may be.</param>
    public List<NodeId> Changed(TimeSpan now, TimeSpan ageMax)
    {
        var changed = new List<int>();
        using (_lock.Enter())
        {
            for (var place = 0; place < _heard.Length; place++)
            {
                var says = _heard[place] == Never ? Said.Nothing : now.Ticks - _heard[place] < ageMax.Ticks ? Said.Answers : Said.IsSilent;
                if (says != _said[place])
                {
                    _said[place] = says;
                    changed.Add(place);
                }
            }

            return changed.Count == 0 ? [] : [.. _places.Where(member => changed.BinarySearch(member.Value) >= 0).Select(static member => member.Key)];
        }
    }

    /// <summary>How far the member has the metadata, at least; null: nothing was heard of it.</summary>
    public Epoch? EpochOf(NodeId member)
    {
        using (_lock.Enter())
        {
            return _places.TryGetValue(member, out var place) && _epochs[place] > 0 ? new Epoch(_epochs[place]) : null;
        }
    }

    /// <summary>This node has had an answer.</summary>
    public void Answered(NodeId member, TimeSpan now)
    {
        using (_lock.Enter())
        {
            if (_places.TryGetValue(member, out var place))
            {
                _heard[place] = now.Ticks;
            }
        }
    }

    /// <summary>This node was away for so long: what it did not hear meanwhile is nobody's fault.</summary>
    public void DiscountPause(TimeSpan pause)
    {
        using (_lock.Enter())
        {
            foreach (ref var heard in _heard.AsSpan())
            {
                heard += heard == Never ? 0 : pause.Ticks;
            }
        }
    }

    /// <param name="epoch">How far this node has the metadata.</param>
    /// <param name="stampCeiling">Above all stamps that this node knows to be acknowledged.</param>
    public byte[] ToBytes(TimeSpan now, Epoch epoch, WriteTimestamp stampCeiling)
    {
        using (_lock.Enter())
        {
            if (_places.TryGetValue(self, out var own))
            {
                _epochs[own] = epoch.Value;
            }

            var bytes = new byte[HeaderBytes + (_heard.Length * BytesPerMember)];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, _members);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), epoch.Value);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(16), stampCeiling.Microseconds);
            var ages = bytes.AsSpan(HeaderBytes, _heard.Length);
            var lags = bytes.AsSpan(HeaderBytes + _heard.Length);
            for (var place = 0; place < _heard.Length; place++)
            {
                ages[place] = _heard[place] == Never ? Unknown : (byte)Math.Clamp(((now.Ticks - _heard[place]) / TicksPerAge) + 1, 1, MostSaid);
                lags[place] = _epochs[place] == 0 ? Unknown : (byte)Math.Clamp(epoch.Value - _epochs[place], 0, MostSaid);
            }

            return bytes;
        }
    }

    /// <summary>Takes over what another knows better.</summary>
    /// <returns>True: something that cannot wait for the next round. A member was heard of for the first time, or has got further with the metadata.</returns>
    /// <exception cref="MalformedDataException">It is no table.</exception>
    public bool Join(ReadOnlySpan<byte> bytes, TimeSpan now, out WriteTimestamp stampCeiling)
    {
        if (bytes.Length < HeaderBytes || (bytes.Length - HeaderBytes) % BytesPerMember != 0)
        {
            throw new MalformedDataException($"Hearsay of {bytes.Length} bytes.");
        }

        var epoch = BinaryPrimitives.ReadInt64BigEndian(bytes[8..]);
        stampCeiling = new WriteTimestamp(BinaryPrimitives.ReadInt64BigEndian(bytes[16..]));
        using (_lock.Enter())
        {
            if (BinaryPrimitives.ReadUInt64BigEndian(bytes) != _members || bytes.Length != HeaderBytes + (_heard.Length * BytesPerMember))
            {
                return false;
            }

            var isNews = false;
            var ages = bytes.Slice(HeaderBytes, _heard.Length);
            var lags = bytes[(HeaderBytes + _heard.Length)..];
            for (var place = 0; place < _heard.Length; place++)
            {
                if (ages[place] != Unknown && now.Ticks - (ages[place] * TicksPerAge) is var heard && heard > _heard[place])
                {
                    isNews |= _heard[place] == Never;
                    _heard[place] = heard;
                }

                // Further behind than can be said is as good as not known.
                if (lags[place] < MostSaid && epoch - lags[place] is var has && has > _epochs[place])
                {
                    isNews = true;
                    _epochs[place] = has;
                }
            }

            return isNews;
        }
    }

    private enum Said : byte
    {
        Nothing,
        Answers,
        IsSilent,
    }
}
