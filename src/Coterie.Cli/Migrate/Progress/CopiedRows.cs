using System.Buffers.Binary;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>Records which rows of one token range the migration has copied, where write times cannot show that: rows written after the first run began, and all
/// rows of a target table that was not empty. The records are kept in a file next to the state file, so that the migration never deletes a row that an
/// application wrote only to the target.</summary>
/// <remarks>It is unsafe to treat everything older than the end of the last run as copied: an application that switched to the target during that run would
/// lose rows. A row is recorded before it is written, so every written row has a record, and a truncated last record belongs to a row that was not
/// written.</remarks>
internal sealed class CopiedRows
{
    private const int RecordSize = 16 + sizeof(long);

    private readonly string _path;
    private readonly Dictionary<UInt128, long> _times = [];

    private CopiedRows(string path) => _path = path;

    public bool IsEmpty => _times.Count == 0;

    public static CopiedRows Open(string path)
    {
        var rows = new CopiedRows(path);
        if (!File.Exists(path))
        {
            return rows;
        }

        var records = File.ReadAllBytes(path);
        for (var at = 0; at + RecordSize <= records.Length; at += RecordSize)
        {
            rows.Remember(BinaryPrimitives.ReadUInt128BigEndian(records.AsSpan(at)), BinaryPrimitives.ReadInt64BigEndian(records.AsSpan(at + 16)));
        }

        return rows;
    }

    /// <summary>Returns the highest write time with which the row was copied, or null if the row is not recorded.</summary>
    public long? TimeOf(UInt128 row) => _times.TryGetValue(row, out var time) ? time : null;

    public void Note(IReadOnlyCollection<(UInt128 Row, long Time)> copied)
    {
        var records = new byte[copied.Count * RecordSize];
        var at = 0;
        foreach (var (row, time) in copied.Where(one => !(TimeOf(one.Row) >= one.Time)))
        {
            Remember(row, time);
            BinaryPrimitives.WriteUInt128BigEndian(records.AsSpan(at), row);
            BinaryPrimitives.WriteInt64BigEndian(records.AsSpan(at + 16), time);
            at += RecordSize;
        }

        if (at > 0)
        {
            using var file = new FileStream(_path, new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write, Options = FileOptions.WriteThrough });

            // Overwrite a truncated last record.
            file.Position = file.Length - (file.Length % RecordSize);
            file.Write(records.AsSpan(0, at));
        }
    }

    private void Remember(UInt128 row, long time) => _times[row] = Math.Max(time, _times.GetValueOrDefault(row, long.MinValue));
}
