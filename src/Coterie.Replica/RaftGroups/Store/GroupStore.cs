using System.Buffers.Binary;
using Coterie.Raft;
using Coterie.Storage;

namespace Coterie.Replica.RaftGroups.Store;

/// <summary>A Raft member's persistent state, as keys and values in <see cref="StorageArea.Raft"/>. Format: docs/formats.md.</summary>
internal sealed class GroupStore(GroupId group)
{
    private const int GroupBytes = sizeof(ulong);
    private const int EntryHeadBytes = sizeof(long) + 1;
    private const byte StateKind = 0;
    private const byte BaseKind = 1;
    private const byte EntryKind = 2;
    private const byte CountsKind = 3;
    private const byte FetchKind = 4;
    private const byte AppliedKind = 5;
    private const byte MembershipKind = 6;
    private const byte MemberIdKind = 7;
    private const byte Nobody = 0xFF;

    /// <summary>The log position at which a split-off group starts.</summary>
    private static readonly LogPosition First = new(1, 1);

    private long _lastOnDisk;

    // The index after which the last fetch has restarted the log on disk. The log in memory may still start earlier.
    private long _restartedAt;

    // The loss that this membership is newer than. It is stored with the term, since 0.12.0 would otherwise load the member as passive.
    private long? _impliedCounts;
    private Membership? _first;
    private bool _hasMembership;

    // The start of a log whose earlier entries cannot be read. It is stored with the next write.
    private (LogPosition Before, Membership Membership, long Stamp)? _skipped;

    private delegate T Reading<out T>(ReadOnlySpan<byte> value);

    public GroupId Group => group;

    /// <summary>Lists the groups that have any stored state, also those without a running member.</summary>
    public static List<GroupId> StoredGroups(IStorageEngine engine)
    {
        var groups = new List<GroupId>();
        var (lower, upper) = (new GroupStore(default).Key(StateKind), new GroupStore(new GroupId(ulong.MaxValue)).Key(byte.MaxValue));
        while (true)
        {
            using var cursor = engine.ScanOnce(StorageArea.Raft, lower, upper);
            if (!cursor.MoveNext())
            {
                return groups;
            }

            groups.Add(new GroupId(BinaryPrimitives.ReadUInt64BigEndian(cursor.Key)));
            lower = new GroupStore(groups[^1]).Key(byte.MaxValue);
        }
    }

    /// <summary>The member id that this node took when it joined the running group; null if it took none.</summary>
    public int? StoredMemberId(IStorageEngine engine)
    {
        using var cursor = engine.ScanOnce(StorageArea.Raft, Key(MemberIdKind), Key(MemberIdKind + 1));
        return cursor.MoveNext() && cursor.Value.Length == 1 ? cursor.Value[0] : null;
    }

    public bool Exists(IStorageEngine engine)
    {
        using var cursor = engine.ScanOnce(StorageArea.Raft, Key(StateKind), Key(byte.MaxValue));
        return cursor.MoveNext();
    }

    /// <summary>Creates a split-off group that starts from the parent's rows. Those rows are in no log, so members that join later must fetch them.</summary>
    /// <param name="stamp">The parent group's highest timestamp.</param>
    /// <param name="lastLoss">The incarnation up to which all losses are recovered; null if the node may have been a member before its last loss.</param>
    public void Begin(StorageBatch batch, long stamp, long? lastLoss)
    {
        Put(batch, new HardState(First.Term, HardState.Nobody));
        if (lastLoss is > 0 and var madeUpFor)
        {
            PutCounts(batch, madeUpFor);
        }

        PutBase(batch, First, stamp);
    }

    /// <summary>Deletes the group's stored state, and records this node's new member id.</summary>
    public void SetMemberId(StorageBatch batch, int memberId)
    {
        Forget(batch);
        batch.Put(StorageArea.Raft, Key(MemberIdKind), [(byte)memberId]);
    }

    /// <summary>Deletes the group's stored state, because this node has left the group.</summary>
    public void Forget(StorageBatch batch) => batch.DeleteRange(StorageArea.Raft, Key(StateKind), Key(byte.MaxValue));

    /// <summary>Deletes the log, and makes the member passive. Its term, vote and member id stay.</summary>
    /// <param name="lastLoss">The incarnation that this node took when it last lost writes; 0 if it never has.</param>
    public void DiscardLog(StorageBatch batch, long lastLoss)
    {
        batch.DeleteRange(StorageArea.Raft, Key(BaseKind), Key(CountsKind));
        batch.DeleteRange(StorageArea.Raft, Key(FetchKind), Key(MemberIdKind));
        PutCounts(batch, lastLoss - 1);
    }

    /// <summary>Loads the stored state. Must be called before anything is written.</summary>
    /// <param name="founders">The number of members that the group started with.</param>
    /// <param name="lastLoss">The incarnation that this node took when it last lost writes; 0 if it never has.</param>
    /// <param name="isNewerThanLoss">Whether this node became a member only after that loss, and so has forgotten nothing.</param>
    /// <param name="alone">
    /// The membership, if this node is the only member. It has then applied every entry that was acknowledged, apart from the latest ones
    /// after a power cut. So its log can start after entries that cannot be read.
    /// </param>
    /// <exception cref="MalformedDataException">A record is corrupt; the message names it.</exception>
    /// <exception cref="StorageCorruptException">Records that are needed cannot be read.</exception>
    public StoredGroup Load(IStorageEngine engine, int founders, long lastLoss, bool isNewerThanLoss = false, Membership? alone = null)
    {
        try
        {
            return Load(engine, founders, lastLoss, isNewerThanLoss, firstRead: 0, alone);
        }
        catch (StorageCorruptException)
        {
            if (FirstReadableEntry(engine) is not { } first)
            {
                throw;
            }

            return Load(engine, founders, lastLoss, isNewerThanLoss, first, alone);
        }
    }

    /// <summary>The index from which all entries can be read; null if the last one cannot.</summary>
    private long? FirstReadableEntry(IStorageEngine engine)
    {
        long? first = null;
        try
        {
            using var cursor = engine.Scan(StorageArea.Raft, EntryKey(0), Key(EntryKind + 1), reverse: true);
            while (cursor.MoveNext())
            {
                first = BinaryPrimitives.ReadInt64BigEndian(cursor.Key[(GroupBytes + 1)..]);
            }
        }
        catch (StorageCorruptException)
        {
            // The damage is just before the last entry that was read.
        }

        return first;
    }

    /// <summary>The group's records in the order of their keys, without the entries before an index.</summary>
    private IEnumerable<IStorageCursor> Records(IStorageEngine engine, long firstRead)
    {
        foreach (var (lower, upper) in new[] { (Key(StateKind), EntryKey(0)), (EntryKey(firstRead), Key(byte.MaxValue)) })
        {
            using var cursor = engine.Scan(StorageArea.Raft, lower, upper, reverse: false);
            while (cursor.MoveNext())
            {
                yield return cursor;
            }
        }
    }

    private StoredGroup Load(IStorageEngine engine, int founders, long lastLoss, bool isNewerThanLoss, long firstRead, Membership? alone)
    {
        Membership? afterGap = null;
        var state = HardState.Initial;
        var before = default(LogPosition);
        var membership = _first = Membership.Of(founders);
        var stamp = 0L;
        var (countsSince, isFetching) = ((long?)null, false);
        var (applied, appliedStamp) = (0L, 0L);
        var entries = new List<RaftEntry>();
        foreach (var cursor in Records(engine, firstRead))
        {
            var key = cursor.Key;
            var value = cursor.Value;
            switch (key[GroupBytes])
            {
                case StateKind when value.Length == 9:
                    state = new HardState(BinaryPrimitives.ReadInt64BigEndian(value), value[8] == Nobody ? HardState.Nobody : value[8]);
                    Require(state.Term >= 0 && state.Vote < Membership.MembersMax, key);
                    break;
                case BaseKind when value.Length == 24:
                    before = new LogPosition(BinaryPrimitives.ReadInt64BigEndian(value), BinaryPrimitives.ReadInt64BigEndian(value[8..]));
                    stamp = BinaryPrimitives.ReadInt64BigEndian(value[16..]);
                    Require(before.Index >= 0 && before.Term >= 0 && before.Term <= state.Term, key);
                    break;
                case EntryKind when value.Length >= EntryHeadBytes && key.Length == GroupBytes + 1 + sizeof(long):
                    var entry = ReadEntry(key, value);
                    Require(entry.Term >= 0 && entry.Term <= state.Term, key);
                    if (entry.Index == firstRead && firstRead > before.Index + 1)
                    {
                        afterGap = alone ?? throw new StorageCorruptException($"Entry {firstRead - 1} of group {group} cannot be read.");
                        before = new LogPosition(firstRead - 1, entry.Term);
                    }

                    if (entry.Index > before.Index)
                    {
                        // Only entries after the log's start are loaded. Any earlier ones arrived while a snapshot was being fetched.
                        Require(entry.Index == before.Index + entries.Count + 1 && entry.Term >= (entries.Count == 0 ? before : entries[^1].Position).Term, key);
                        entries.Add(entry);
                        stamp = entry.Kind == RaftEntryKind.Command ? Math.Max(stamp, GroupCommand.StampOf(entry.Payload.Span)) : stamp;
                    }

                    break;
                case CountsKind when value.Length == sizeof(long):
                    countsSince = BinaryPrimitives.ReadInt64BigEndian(value);
                    break;
                case FetchKind when value.IsEmpty:
                    isFetching = true;
                    break;
                case MembershipKind when value.Length == 2 * sizeof(long):
                    (membership, _hasMembership) = (Readable(key, value, Membership.Decode), true);
                    break;
                case MemberIdKind when value.Length == 1:
                    break;
                case AppliedKind when value.Length == 2 * sizeof(long):
                    (applied, appliedStamp) = (BinaryPrimitives.ReadInt64BigEndian(value), BinaryPrimitives.ReadInt64BigEndian(value[sizeof(long)..]));
                    Require(applied >= 0 && applied <= before.Index + entries.Count, key);
                    break;
                default:
                    throw Damaged(key, "cannot be read");
            }
        }

        var log = new RaftLog(before, afterGap ?? membership, entries);
        _skipped = afterGap is null ? null : (before, afterGap, stamp);
        if (applied > before.Index)
        {
            log.Include(new LogPosition(applied, entries[(int)(applied - before.Index) - 1].Term));
        }

        _lastOnDisk = log.LastIndex;
        _impliedCounts = isNewerThanLoss && countsSince is null ? lastLoss : null;
        return new StoredGroup(state, log, stamp, IsPassive: (countsSince ?? _impliedCounts ?? 0) < lastLoss, isFetching, appliedStamp);
    }

    public void Append(StorageBatch batch, RaftWrite write)
    {
        if (_skipped is var (before, membership, stamp))
        {
            // A later start may find further members, and must then not need the damaged entries.
            Shorten(batch, before, membership, stamp);
        }

        if (write.HardState is { } state)
        {
            Put(batch, state);
            if (_impliedCounts is { } lastLoss)
            {
                PutCounts(batch, lastLoss);
            }
        }

        if (write.Entries.Count == 0)
        {
            return;
        }

        var first = write.Entries[0].Index;
        if (first <= _lastOnDisk)
        {
            batch.DeleteRange(StorageArea.Raft, EntryKey(first), EntryKey(_lastOnDisk + 1));
        }

        foreach (var entry in write.Entries)
        {
            var value = new byte[EntryHeadBytes + entry.Payload.Length];
            BinaryPrimitives.WriteInt64BigEndian(value, entry.Term);
            value[8] = (byte)entry.Kind;
            entry.Payload.Span.CopyTo(value.AsSpan(EntryHeadBytes));
            batch.Put(StorageArea.Raft, EntryKey(entry.Index), value);
        }

        _lastOnDisk = write.Entries[^1].Index;
    }

    /// <summary>Records the applied index, so that a restart does not apply those entries again and their tombstones may be swept. If this record survives a
    /// crash, so do the entries' writes, since they precede it and the store can lose only its latest writes.</summary>
    /// <param name="stamp">The highest timestamp of those entries.</param>
    public void MarkApplied(StorageBatch batch, long index, long stamp)
    {
        Span<byte> value = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, index);
        BinaryPrimitives.WriteInt64BigEndian(value[sizeof(long)..], stamp);
        batch.Put(StorageArea.Raft, Key(AppliedKind), value);
    }

    /// <summary>Marks the group's rows as incomplete while they are fetched.</summary>
    public void BeginFetch(StorageBatch batch) => batch.Put(StorageArea.Raft, Key(FetchKind), []);

    /// <summary>Marks the group's rows as complete.</summary>
    /// <param name="restart">The position that the rows include and after which the log restarts; null to keep the log.</param>
    /// <param name="keepsEntries">True to keep the entries after the position, which match the leader's.</param>
    public void EndFetch(StorageBatch batch, LogPosition? restart, Membership? membership, bool keepsEntries, long stamp)
    {
        batch.Delete(StorageArea.Raft, Key(FetchKind));
        if (restart is not { } position)
        {
            return;
        }

        _restartedAt = position.Index;
        Shorten(batch, position, membership!, stamp);
        if (!keepsEntries)
        {
            batch.DeleteRange(StorageArea.Raft, EntryKey(0), Key(EntryKind + 1));
        }
    }

    /// <summary>Lets the member count toward quorums again. Atomically stores a term and vote that cannot conflict with votes lost with the disk.</summary>
    /// <param name="lastLoss">The node's incarnation up to which all losses are recovered.</param>
    public void EndPassive(StorageBatch batch, HardState state, long lastLoss)
    {
        PutCounts(batch, lastLoss);
        Put(batch, state);
    }

    /// <summary>Lets the member go on counting after a loss in which it has forgotten nothing.</summary>
    /// <param name="lastLoss">The incarnation that the node took at that loss.</param>
    public void KeepActive(StorageBatch batch, long lastLoss) => PutCounts(batch, lastLoss);

    /// <summary>Compacts the log on disk, so that it starts after this position, unless a fetch has made it start later.</summary>
    /// <param name="stamp">The timestamp of the last command up to that position.</param>
    public void Shorten(StorageBatch batch, LogPosition before, Membership membership, long stamp)
    {
        if (before.Index < _restartedAt)
        {
            return;
        }

        _skipped = null;

        // The membership record needs format level 7, so it is omitted for a group whose membership has never changed.
        if (_hasMembership || (_first is { } first && !membership.Equals(first)))
        {
            _hasMembership = true;
            batch.Put(StorageArea.Raft, Key(MembershipKind), membership.Encode());
        }

        PutBase(batch, before, stamp);
        batch.DeleteRange(StorageArea.Raft, EntryKey(0), EntryKey(before.Index + 1));
        _lastOnDisk = Math.Max(_lastOnDisk, before.Index);
    }

    private RaftEntry ReadEntry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var position = new LogPosition(BinaryPrimitives.ReadInt64BigEndian(key[(GroupBytes + 1)..]), BinaryPrimitives.ReadInt64BigEndian(value));
        var entry = new RaftEntry(position, (RaftEntryKind)value[8], value[EntryHeadBytes..].ToArray());
        Require(entry.Kind is RaftEntryKind.Command or RaftEntryKind.Membership || (entry.Kind == RaftEntryKind.Empty && entry.Payload.IsEmpty), key);
        if (entry.Kind == RaftEntryKind.Command)
        {
            Readable(key, entry.Payload.Span, static payload =>
            {
                GroupCommand.Validate(payload);
                return true;
            });
        }
        else if (entry.Kind == RaftEntryKind.Membership)
        {
            Readable(key, entry.Payload.Span, Membership.Decode);
        }

        return entry;
    }

    private T Readable<T>(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Reading<T> read)
    {
        try
        {
            return read(value);
        }
        catch (MalformedDataException exception)
        {
            throw Damaged(key, $"is none: {exception.Message}");
        }
    }

    /// <summary>Throws if a record holds a term, vote or log position that no member can have written.</summary>
    private void Require(bool isPossible, ReadOnlySpan<byte> key)
    {
        if (!isPossible)
        {
            throw Damaged(key, "cannot be what was written");
        }
    }

    private MalformedDataException Damaged(ReadOnlySpan<byte> key, string what)
    {
        var record = key[GroupBytes] == EntryKind && key.Length == GroupBytes + 1 + sizeof(long)
            ? $"Entry {BinaryPrimitives.ReadInt64BigEndian(key[(GroupBytes + 1)..])}"
            : $"The record {Convert.ToHexString(key)}";
        return new MalformedDataException($"{record} of the log of group {group} {what}.");
    }

    private void Put(StorageBatch batch, HardState state)
    {
        Span<byte> value = stackalloc byte[9];
        BinaryPrimitives.WriteInt64BigEndian(value, state.Term);
        value[8] = state.Vote == HardState.Nobody ? Nobody : (byte)state.Vote;
        batch.Put(StorageArea.Raft, Key(StateKind), value);
    }

    private void PutCounts(StorageBatch batch, long lastLoss)
    {
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, lastLoss);
        batch.Put(StorageArea.Raft, Key(CountsKind), value);
    }

    private void PutBase(StorageBatch batch, LogPosition before, long stamp)
    {
        Span<byte> value = stackalloc byte[24];
        BinaryPrimitives.WriteInt64BigEndian(value, before.Index);
        BinaryPrimitives.WriteInt64BigEndian(value[8..], before.Term);
        BinaryPrimitives.WriteInt64BigEndian(value[16..], stamp);
        batch.Put(StorageArea.Raft, Key(BaseKind), value);
    }

    private byte[] Key(byte kind)
    {
        var key = new byte[GroupBytes + 1];
        BinaryPrimitives.WriteUInt64BigEndian(key, group.Value);
        key[GroupBytes] = kind;
        return key;
    }

    private byte[] EntryKey(long index)
    {
        var key = new byte[GroupBytes + 1 + sizeof(long)];
        BinaryPrimitives.WriteUInt64BigEndian(key, group.Value);
        key[GroupBytes] = EntryKind;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(GroupBytes + 1), index);
        return key;
    }
}

/// <param name="Stamp">The highest timestamp of any command up to the end of the log.</param>
/// <param name="IsPassive">True if the node has lost writes since this member last counted toward quorums, so it may have forgotten votes.</param>
/// <param name="IsFetching">True if rows of the group are missing.</param>
/// <param name="AppliedStamp">The highest timestamp known among the applied entries.</param>
internal readonly record struct StoredGroup(HardState State, RaftLog Log, long Stamp, bool IsPassive, bool IsFetching, long AppliedStamp);
