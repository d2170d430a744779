using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Cql.Editing;

/// <summary>
/// The statements that were entered, oldest first. The file has one on each line, with line ends and backslashes escaped. Each statement is
/// added to the file at once, so shells that run side by side keep each other's statements.
/// </summary>
/// <param name="path">The file, or null to save nothing.</param>
/// <param name="warn">Called for the first problem with the file.</param>
internal sealed partial class History(string? path, Action<string> warn)
{
    public const int EntriesMax = 1_000;
    public const int EntryBytesMax = 64 * 1024;
    public const int FileBytesMax = 1024 * 1024;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly List<string> _entries = [];
    private bool _hasWarned;

    public IReadOnlyList<string> Entries => _entries;

    public static string? DefaultPath() =>
        Variable("COTERIE_HISTORY") ?? (Variable("XDG_STATE_HOME") is { } state ? Path.Combine(state, "coterie", "cql_history")
            : Variable("HOME") is { } home ? Path.Combine(home, ".local", "state", "coterie", "cql_history")
            : null);

    public void Load() => UseFile(path =>
    {
        if (File.Exists(path))
        {
            using var file = File.OpenRead(path);
            _entries.AddRange(Lines(file).TakeLast(EntriesMax).Select(Unescape));
        }
    });

    /// <summary>Adds a statement. One that may hold a password, or is very long, can be recalled in this shell but is not saved.</summary>
    public void Add(string statement)
    {
        if (statement.Length == 0 || (_entries.Count > 0 && _entries[^1] == statement))
        {
            return;
        }

        _entries.Add(statement);
        _entries.RemoveRange(0, Math.Max(0, _entries.Count - EntriesMax));
        var line = statement.Replace("\\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);
        if (Encoding.UTF8.GetByteCount(line) <= EntryBytesMax && !MayHoldPassword().IsMatch(statement))
        {
            UseFile(path => Append(path, line));
        }
    }

    private static void Append(string path, string line)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = Private;
            Directory.CreateDirectory(Path.GetDirectoryName(path)!, Private | UnixFileMode.UserExecute);
        }

        using var file = new FileStream(path, options);
        var bytes = Encoding.UTF8.GetBytes(string.Join('\n', Lines(file).Append(line).TakeLast(EntriesMax)) + "\n").AsSpan();
        bytes = bytes.Length > FileBytesMax ? AfterFirstLine(bytes[^FileBytesMax..]) : bytes;

        // This fails for a device, before its mode could be changed.
        file.SetLength(bytes.Length);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file.SafeFileHandle, Private);
        }

        file.Position = 0;
        file.Write(bytes);
    }

    /// <summary>Reads the whole lines among the last <see cref="FileBytesMax"/> bytes.</summary>
    private static string[] Lines(FileStream file)
    {
        var bytes = new byte[Math.Min(file.Length, FileBytesMax)].AsSpan();
        file.Position = file.Length - bytes.Length;
        file.ReadExactly(bytes);
        return Encoding.UTF8.GetString(file.Length > bytes.Length ? AfterFirstLine(bytes) : bytes)
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    private static Span<byte> AfterFirstLine(Span<byte> bytes) => bytes[(bytes.IndexOf((byte)'\n') + 1)..];

    private static string Unescape(string line) =>
        string.Join('\\', line.Split(@"\\").Select(static part => part.Replace(@"\n", "\n", StringComparison.Ordinal)));

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    /// <summary>
    /// Matches more than valid statements do, because a mistyped one holds the password too.
    /// </summary>
    [GeneratedRegex(@"pas+w|\b(CREATE|ALTER)\s+(ROLE|USER)\b|^[ \t]*LOGIN\s+\w*['""\w][^,=()]*['""]|(\A|;|\*/)\s*LOGIN\b",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex MayHoldPassword();

    private void UseFile(Action<string> use)
    {
        try
        {
            if (path is not null && new FileInfo(path) is var file && (file.LinkTarget ?? file.FullName) != "/dev/null")
            {
                use(file.FullName);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            if (!_hasWarned)
            {
                _hasWarned = true;
                warn($"cannot keep the history in {path}: {e.Message}");
            }
        }
    }
}
