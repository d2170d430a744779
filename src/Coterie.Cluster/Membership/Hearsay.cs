using System.Buffers.Binary;
using System.IO.Hashing;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>
/// The gossip table of a large cluster: for each member, how long ago any node last had a reply from it, and its metadata epoch. Tables
/// merge by taking the newest values, in any order and any number of times. A node never reports itself alive: only its replies to others
/// count.
/// </summary>
/// <remarks>
/// Tables carry ages instead of times, so clocks are never compared. Each hop rounds an age up by more than the transit time, so forwarding
/// never makes it younger. A table with a different member list, as happens while metadata propagates, is ignored.
/// </remarks>
internal sealed class Hearsay(NodeId self)
{
    public const int HeaderBytes = 3 * sizeof(long);
    public const int BytesPerMember = 2;

    /// <summary>The largest age or epoch lag that one byte encodes. The next byte value means unknown.</summary>
    private const int EncodedMax = 254;
    private const byte Unknown = 255;

    private const long TicksPerAge = TimeSpan.TicksPerMillisecond * 100;
    private const long Never = long.MinValue;

    private readonly TrackedLock _lock = new();
    private Dictionary<NodeId, int> _places = [];
    private ulong _members;
    private long[] _heard = [];
    private long[] _epochs = [];
    private ReportedState[] _said = [];

    /// <summary>Switches to the member list of this metadata, preserving the entries of the members that remain.</summary>
    public void Follow(ClusterMetadata metadata)
    {
        using (_lock.Enter())
        {
            var places = new Dictionary<NodeId, int>(metadata.Nodes.Count);
            var (heard, epochs, said) = (new long[metadata.Nodes.Count], new long[metadata.Nodes.Count], new ReportedState[metadata.Nodes.Count]);
            var hash = new XxHash64();
            Span<byte> id = stackalloc byte[16];
            foreach (var node in metadata.Nodes.Keys)
            {
                var place = places.Count;
                (heard[place], epochs[place], said[place]) = _places.TryGetValue(node, out var before) ? (_heard[before], _epochs[before], _said[before]) : (Never, 0, ReportedState.Nothing);
                places.Add(node, place);
                node.Value.TryWriteBytes(id, bigEndian: true, out _);
                hash.Append(id);
            }

            (_places, _heard, _epochs, _said, _members) = (places, heard, epochs, said, hash.GetCurrentHashAsUInt64());
        }
    }

    /// <summary>When any node last had a reply from the member, according to gossip; null if unknown.</summary>
    public TimeSpan? LastAnswerOf(NodeId member)
    {
        using (_lock.Enter())
        {
            return _places.TryGetValue(member, out var place) && _heard[place] != Never ? new TimeSpan(_heard[place]) : null;
        }
    }

    /// <summary>Returns the members whose state (replied recently, or silent) has changed since the last call.</summary>
    /// <param name="ageMax">The maximum age of a reply that counts as recent.</param>
    public List<NodeId> Changed(TimeSpan now, TimeSpan ageMax)
    {
        var changed = new List<int>();
        using (_lock.Enter())
        {
            for (var place = 0; place < _heard.Length; place++)
            {
                var says = _heard[place] == Never ? ReportedState.Nothing : now.Ticks - _heard[place] < ageMax.Ticks ? ReportedState.Answers : ReportedState.IsSilent;
                if (says != _said[place])
                {
                    _said[place] = says;
                    changed.Add(place);
                }
            }

            return changed.Count == 0 ? [] : [.. _places.Where(member => changed.BinarySearch(member.Value) >= 0).Select(static member => member.Key)];
        }
    }

    /// <summary>A lower bound on the member's metadata epoch; null if unknown.</summary>
    public Epoch? EpochOf(NodeId member)
    {
        using (_lock.Enter())
        {
            return _places.TryGetValue(member, out var place) && _epochs[place] > 0 ? new Epoch(_epochs[place]) : null;
        }
    }

    /// <summary>Records that this node received a reply from the member.</summary>
    public void RecordReply(NodeId member, TimeSpan now)
    {
        using (_lock.Enter())
        {
            if (_places.TryGetValue(member, out var place))
            {
                _heard[place] = now.Ticks;
            }
        }
    }

    /// <summary>Discounts a pause of this node, so that it does not count as silence of the members.</summary>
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

    /// <param name="epoch">This node's metadata epoch.</param>
    /// <param name="stampCeiling">An upper bound on all timestamps that this node knows to be acknowledged.</param>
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
                ages[place] = _heard[place] == Never ? Unknown : (byte)Math.Clamp(((now.Ticks - _heard[place]) / TicksPerAge) + 1, 1, EncodedMax);
                lags[place] = _epochs[place] == 0 ? Unknown : (byte)Math.Clamp(epoch.Value - _epochs[place], 0, EncodedMax);
            }

            return bytes;
        }
    }

    /// <summary>Merges another node's table, taking its newer entries.</summary>
    /// <returns>True if the change is urgent: a member was reported for the first time, or its epoch advanced.</returns>
    /// <exception cref="MalformedDataException">The bytes are not a gossip table.</exception>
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

                // A lag at the cap is treated as unknown.
                if (lags[place] < EncodedMax && epoch - lags[place] is var has && has > _epochs[place])
                {
                    isNews = true;
                    _epochs[place] = has;
                }
            }

            return isNews;
        }
    }

    private enum ReportedState : byte
    {
        Nothing,
        Answers,
        IsSilent,
    }
}
