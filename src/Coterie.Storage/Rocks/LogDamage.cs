namespace Coterie.Storage.Rocks;

/// <summary>The position at which a log or a manifest becomes unreadable, and what follows there.</summary>
/// <remarks>
/// RocksDB treats a record whose length points past the end of the file as a torn write, and drops it and everything after it. A flipped
/// bit in a length in the last 32 KiB looks the same, and would silently lose acknowledged writes (measured: 123 of 1,000). The single
/// writer starts a batch only after the previous one is synced, so a later batch proves that the damaged bytes had been synced. Later
/// fragments of the damaged batch prove nothing: a disk stores the sectors of one write in any order.
/// </remarks>
/// <param name="Offset">The first byte that is not part of an intact fragment.</param>
/// <param name="WholeBytes">The end of the last record before it that has all its fragments.</param>
/// <param name="IsShort">Whether the file just ends inside a fragment, as after a killed process.</param>
/// <param name="LaterRecords">How many records begin after the damage.</param>
internal readonly record struct LogDamage(long Offset, long WholeBytes, bool IsShort, int LaterRecords)
{
    /// <summary>Reads a file from its beginning. Null if every byte belongs to an intact fragment.</summary>
    /// <param name="hasBatches">Whether it is a write-ahead log, whose records begin with sequence numbers.</param>
    internal static LogDamage? Find(string file, bool hasBatches)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        var (scan, buffer) = (new Scan(hasBatches), new byte[LogFormat.BlockBytes]);
        for (long start = 0; stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is > 0 and var read; start += read)
        {
            scan.Read(buffer.AsSpan(0, read), start);
        }

        return scan.Damage;
    }

    private sealed class Scan(bool hasBatches)
    {
        private long _wholeBytes;
        private (ulong Sequence, long Offset)? _lastBatch;

        public LogDamage? Damage { get; private set; }

        public void Read(ReadOnlySpan<byte> block, long start)
        {
            // At the end of a full block, a remainder shorter than a header is padding.
            var end = block.Length < LogFormat.BlockBytes ? block.Length : block.Length - LogFormat.HeaderBytes + 1;
            for (var position = 0; position < end;)
            {
                var rest = block[position..];
                var length = Damage is null || LogFormat.HasFragmentType(rest) ? LogFormat.RecordLength(rest) : 0;
                if (length > 0)
                {
                    Intact(rest[..length], start + position);
                }
                else
                {
                    Damage ??= new LogDamage(start + position, _wholeBytes, LogFormat.IsShort(rest, position), LaterRecords: 0);
                }

                position += Math.Max(1, length);
            }
        }

        private void Intact(ReadOnlySpan<byte> fragment, long offset)
        {
            var isStart = LogFormat.BeginsRecord(fragment);
            var sequence = hasBatches && isStart ? LogFormat.SequenceOf(fragment) : null;
            if (Damage is not { } damage)
            {
                _lastBatch = sequence is { } number ? (number, offset) : _lastBatch;
                _wholeBytes = LogFormat.EndsRecord(fragment) ? offset + fragment.Length : _wholeBytes;
            }
            else if (isStart && MayFollow(sequence, offset))
            {
                Damage = damage with { LaterRecords = damage.LaterRecords + 1 };
            }
        }

        // A value in the torn batch may itself contain records. A real batch continues the numbers, each of which takes a byte or more.
        private bool MayFollow(ulong? sequence, long offset) => sequence is not { } number || _lastBatch is not { } last
            || (number >= last.Sequence && number - last.Sequence <= (ulong)(offset - last.Offset));
    }
}
