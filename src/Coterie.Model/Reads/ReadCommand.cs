using System.Buffers;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// A read request to a replica, for rows of one partition or of a token range. It is sent between nodes; the coordinator never accesses
/// storage. Format: docs/formats.md.
/// </summary>
/// <remarks>
/// A replica applies partition and range deletions to its result, so replicas with the same logical data reply alike, whatever is still on
/// disk under a deletion. Expired cells and tombstones are returned, because reconciliation needs them.
/// </remarks>
public sealed class ReadCommand
{
    internal const byte Format = 1;
    internal const byte SingleFlag = 1;
    internal const byte ReversedFlag = 2;
    internal const byte StaticFlag = 4;
    internal const byte ResumeFlag = 8;
    internal const byte ColumnsFlag = 16;
    internal const byte FiltersFlag = 32;
    internal const byte LiveOnlyFlag = 64;
    internal const byte SnapshotFlag = 128;

    /// <summary>The boxed <see cref="ResumePoint"/>, or null. Boxed because the struct is large and most reads have no resume point.</summary>
    private readonly object? _resumeAfter;

    public required StorageId Table { get; init; }

    /// <summary>The coordinator's time in Unix seconds, so that all replicas agree on which cells have expired.</summary>
    public required long NowSeconds { get; init; }

    /// <summary>The serialized key of a single-partition read, whose token is <see cref="Token"/>. Null for a token range.</summary>
    public ReadOnlyMemory<byte>? PartitionKey { get; init; }

    /// <summary>The partition's token; for a token range its exclusive start.</summary>
    public required Token Token { get; init; }

    /// <summary>A token range's inclusive end. Ranges do not wrap here: the coordinator splits them.</summary>
    public Token EndToken { get; init; }

    /// <summary>The paging position: the read resumes after this entry in read order; null to start from the beginning. In a range read, the position must lie
    /// inside the range. The static row of the resumed partition is returned again with that partition's remaining rows. If no rows remain, the static row is
    /// neither counted nor returned, since it was on the previous page.</summary>
    public ResumePoint? ResumeAfter { get => (ResumePoint?)_resumeAfter; init => _resumeAfter = value; }

    /// <summary>The row slices to read: disjoint and in entry-key order, even if reversed. Empty to read only the static row.</summary>
    public required IReadOnlyList<RowSlice> Slices { get; init; }

    /// <summary>Rows from the last to the first (ORDER BY against the clustering order). Not for token ranges.</summary>
    public bool Reversed { get; init; }

    /// <summary>Whether the static row is wanted.</summary>
    public bool WithStatic { get; init; }

    /// <summary>The maximum total number of live rows. A partition with only a live static row counts as one.</summary>
    public required int Limit { get; init; }

    /// <summary>The maximum number of live rows per partition; <see cref="int.MaxValue"/> for no limit.</summary>
    public int PartitionLimit { get; init; } = int.MaxValue;

    /// <summary>The static and regular columns to read, in ascending order; null for all. A brief reply may omit the other columns, except for one cell that
    /// proves that the row is alive (<see cref="Rows.RowSelection"/>).</summary>
    public IReadOnlyList<ColumnId>? Columns { get; init; }

    /// <summary>Filters that a row must all match, in token range reads only. Rows on which replicas differ may be returned unfiltered.</summary>
    public IReadOnlyList<RowFilter> Filters { get; init; } = [];

    /// <summary>Whether the query has no restrictions beyond <see cref="Filters"/>, so each match counts toward the limit. Not sent to replicas.</summary>
    public bool FiltersSuffice { get; init; }

    /// <summary>
    /// Commands that differ only in their filters, and find the same rows. A scan takes turns among them, so that the most selective one
    /// covers most of the table. Not sent to replicas, and not copied.
    /// </summary>
    public IReadOnlyList<ReadCommand> Alternatives { get; init; } = [];

    /// <summary>
    /// Whether replicas leave out deleted and expired rows entirely, even from digests. As with <see cref="Filters"/>, replies that differ
    /// cannot be merged: their rows must be read again by key. Since format level 9.
    /// </summary>
    public bool IsLiveOnly { get; init; }

    /// <summary>Whether a replica may omit a row that it has, so that replies cannot be merged as they are.</summary>
    public bool OmitsRows => IsLiveOnly || Filters.Count > 0;

    /// <summary>Whether a read ends with the first full page that has a live row, which bounds its size. Not sent to replicas.</summary>
    public bool EndsAfterOnePage { get; init; }

    /// <summary>The table's schema if it has dropped columns; otherwise null. The coordinator uses it to hide rows that have only dropped columns, which
    /// replicas count as live. Not sent to replicas.</summary>
    public TableSchema? DroppedFrom { get; init; }

    /// <summary>Copies the command with a different resume point and limit.</summary>
    public ReadCommand With(ResumePoint? resumeAfter, int limit) => With(Token, EndToken, resumeAfter, limit);

    /// <summary>Builds a single-partition read for the rest of the resume point's partition.</summary>
    public ReadCommand RestOf(in ResumePoint after, int limit, int partitionLimit) => new()
    {
        Table = Table,
        NowSeconds = NowSeconds,
        PartitionKey = after.PartitionKey,
        Token = after.Token,
        ResumeAfter = after,
        Slices = Slices,
        Reversed = Reversed,
        WithStatic = WithStatic,
        Limit = limit,
        PartitionLimit = partitionLimit,
        Columns = Columns,
        Filters = Filters,
        FiltersSuffice = FiltersSuffice,
        IsLiveOnly = IsLiveOnly,
        DroppedFrom = DroppedFrom,
    };

    /// <summary>Copies the command for another token range.</summary>
    public ReadCommand With(Token start, Token end, ResumePoint? resumeAfter, int limit) =>
        With(Table, start, end, resumeAfter, limit, PartitionLimit);

    /// <summary>Copies the command with different limits.</summary>
    public ReadCommand WithLimits(int limit, int partitionLimit) => With(Table, Token, EndToken, ResumeAfter, limit, partitionLimit);

    /// <summary>Copies the command for another table that has the same columns.</summary>
    public ReadCommand In(StorageId table) => With(table, Token, EndToken, ResumeAfter, Limit, PartitionLimit);

    /// <param name="isBrief">Whether a brief reply is requested. Only then is <see cref="Columns"/> encoded.</param>
    /// <param name="snapshot">See <see cref="ReadCommandReader.Snapshot"/>.</param>
    public void Encode(IBufferWriter<byte> destination, bool isBrief = false, Guid? snapshot = null)
    {
        Check.Request(Slices.Count <= Limits.ReadSlicesMax && Limit > 0 && PartitionLimit > 0);
        var columns = isBrief ? Columns : null;
        destination.WriteByte(Format);
        destination.WriteByte((byte)(
            (PartitionKey is null ? 0 : SingleFlag) | (Reversed ? ReversedFlag : 0) | (WithStatic ? StaticFlag : 0) | (ResumeAfter is null ? 0 : ResumeFlag)
            | (columns is null ? 0 : ColumnsFlag) | (Filters.Count == 0 ? 0 : FiltersFlag) | (IsLiveOnly ? LiveOnlyFlag : 0)
            | (snapshot is null ? 0 : SnapshotFlag)));
        if (snapshot is { } id)
        {
            destination.Write(id.ToByteArray(bigEndian: true));
        }

        destination.WriteUInt32(Table.Value);
        destination.WriteInt64(NowSeconds);
        destination.WriteInt64(Token.Value);
        if (PartitionKey is { } partitionKey)
        {
            WritePartitionKey(partitionKey.Span, destination);
        }
        else
        {
            destination.WriteInt64(EndToken.Value);
        }

        if (ResumeAfter is { } resume)
        {
            resume.Encode(destination);
        }

        destination.WriteVariable((uint)Limit);
        destination.WriteVariable((uint)PartitionLimit);
        if (columns is not null)
        {
            destination.WriteVariable((uint)columns.Count);
            foreach (var column in columns)
            {
                destination.WriteUInt16(column.Value);
            }
        }

        if (Filters.Count > 0)
        {
            destination.WriteVariable((uint)Filters.Count);
            foreach (var test in Filters)
            {
                test.Write(destination);
            }
        }

        destination.WriteVariable((uint)Slices.Count);
        for (var i = 0; i < Slices.Count; i++)
        {
            destination.WriteBlock(Slices[i].Start.Span);
            destination.WriteBlock(Slices[i].End.Span);
        }
    }

    /// <exception cref="MalformedDataException">Not a read command, or over a limit.</exception>
    public static ReadCommand Decode(ReadOnlySpan<byte> source)
    {
        var reader = new ReadCommandReader(source);
        var slices = new RowSlice[reader.SliceCount];
        for (var i = 0; reader.NextSlice(out var start, out var end); i++)
        {
            slices[i] = new RowSlice(reader.Bytes(start).ToArray(), reader.Bytes(end).ToArray());
        }

        return new ReadCommand
        {
            Table = reader.Table,
            NowSeconds = reader.NowSeconds,
            PartitionKey = reader.IsSingle ? reader.PartitionKey.ToArray() : (ReadOnlyMemory<byte>?)null,
            Token = reader.Token,
            EndToken = reader.EndToken,
            ResumeAfter = reader.HasResume
                ? new ResumePoint(reader.ResumeToken, reader.ResumePartitionKey.ToArray(), reader.ResumeEntryKey.ToArray())
                : null,
            Slices = slices,
            Reversed = reader.Reversed,
            WithStatic = reader.WithStatic,
            Limit = reader.Limit,
            PartitionLimit = reader.PartitionLimit,
            Columns = reader.ReadColumns(),
            Filters = reader.ReadFilters(),
            IsLiveOnly = reader.IsLiveOnly,
        };
    }

    internal static void WritePartitionKey(ReadOnlySpan<byte> partitionKey, IBufferWriter<byte> destination)
    {
        Check.Request(partitionKey.Length is > 0 and <= Limits.PartitionKeyBytesMax);
        destination.WriteUInt16((ushort)partitionKey.Length);
        destination.Write(partitionKey);
    }

    private ReadCommand With(StorageId table, Token start, Token end, ResumePoint? resumeAfter, int limit, int partitionLimit) => new()
    {
        Table = table,
        NowSeconds = NowSeconds,
        PartitionKey = PartitionKey,
        Token = start,
        EndToken = end,
        ResumeAfter = resumeAfter,
        Slices = Slices,
        Reversed = Reversed,
        WithStatic = WithStatic,
        Limit = limit,
        PartitionLimit = partitionLimit,
        Columns = Columns,
        Filters = Filters,
        FiltersSuffice = FiltersSuffice,
        IsLiveOnly = IsLiveOnly,
        EndsAfterOnePage = EndsAfterOnePage,
        DroppedFrom = DroppedFrom,
    };
}
