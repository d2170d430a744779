using System.Buffers;
using System.Globalization;
using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Writes the file of rejected rows: each row verbatim, after a field with the reason. The file is created at the first rejection, under an unused
/// name, since the user may still be correcting the file from an earlier import.</summary>
internal sealed class RefusedRows(string path, CsvDialect dialect, IReadOnlyList<string> fieldNames) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ArrayBufferWriter<byte> _line = new();
    private FileStream? _file;

    /// <summary>The dialect of the imported file, in which the reasons are written.</summary>
    public CsvDialect Dialect { get; set; } = dialect;

    public long Count { get; private set; }

    /// <summary>The path of the file, or null if no row was rejected.</summary>
    public string? Path { get; private set; }

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Add(long line, ReadOnlySpan<byte> raw, string reason)
    {
        lock (_gate)
        {
            Count++;
            _file ??= Create();
            var writer = new CsvWriter(_line, Dialect);
            writer.Write(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"line {line}: {reason}")));
            _line.Write([Dialect.Delimiter]);
            _line.Write(raw);
            EndLine(writer);
        }
    }

    public void Dispose() => _file?.Dispose();

    private FileStream Create()
    {
        for (var number = 1; ; number++)
        {
            Path = number == 1 ? path : System.IO.Path.ChangeExtension(path, null) + $"-{number}" + System.IO.Path.GetExtension(path);
            if (File.Exists(Path))
            {
                continue;
            }

            _file = new FileStream(Path, FileMode.CreateNew, FileAccess.Write, FileShare.Read);
            if (!OperatingSystem.IsWindows())
            {
                // The rows may come from a private file.
                File.SetUnixFileMode(_file.SafeFileHandle, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            var writer = new CsvWriter(_line, Dialect);
            foreach (var name in fieldNames.Prepend(FileLayout.ReasonColumn))
            {
                writer.Write(Encoding.UTF8.GetBytes(name));
            }

            EndLine(writer);
            return _file;
        }
    }

    private void EndLine(CsvWriter writer)
    {
        writer.EndRecord();
        _file!.Write(_line.WrittenSpan);
        _line.ResetWrittenCount();
    }
}
