using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Start;

/// <summary>Begins each line with its syslog priority, such as <c>&lt;4&gt;</c>, which systemd's journal removes and records.</summary>
/// <remarks>It reads the level from the line, because a service with several nodes only passes its children's lines on.</remarks>
/// <param name="usual">The priority of a line that names no level.</param>
internal sealed partial class JournalWriter(TextWriter journal, int usual) : TextWriter
{
    public const int Error = 3;
    public const int Information = 6;

    private readonly StringBuilder _line = new();

    public override Encoding Encoding => journal.Encoding;

    /// <summary>Marks the lines of standard output and of standard error, if they go to the journal.</summary>
    public static void Install()
    {
        if (IsJournal(1))
        {
            Console.SetOut(new JournalWriter(Console.Out, Information));
        }

        if (IsJournal(2))
        {
            Console.SetError(new JournalWriter(Console.Error, Error));
        }
    }

    public override void Write(char value)
    {
        _line.Append(value);
        if (value == '\n')
        {
            var line = _line.ToString();
            _line.Clear();
            journal.Write(string.Create(CultureInfo.InvariantCulture, $"<{PriorityOf(line)}>{line}"));
        }
    }

    public override void Flush() => journal.Flush();

    /// <summary>
    /// Whether a descriptor is the stream that <c>JOURNAL_STREAM</c> names as DEVICE:INODE. The variable alone does not tell, because
    /// processes inherit it when their output is redirected.
    /// </summary>
    private static bool IsJournal(int descriptor)
    {
        // From statx(2). Its structure is the same on all processors.
        const int EmptyPath = 0x1000, WantsInode = 0x100, Words = 32, InodeWord = 4;
        var status = new ulong[Words];
        return OperatingSystem.IsLinux()
            && Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
            && Statx(descriptor, [0], EmptyPath, WantsInode, status) == 0
            && inode == status[InodeWord].ToString(CultureInfo.InvariantCulture);
    }

    [DllImport("libc", EntryPoint = "statx")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Statx(int descriptor, byte[] path, int flags, int mask, [Out] ulong[] status);

    /// <summary>Matches the level of a line of the log, as text or as JSON, or of one of the command's own warnings.</summary>
    [GeneratedRegex("""^(?:(?:node\d+: )?(?:[\d:.T-]+Z|coterie:) (?<level>\w+): |\{(?:"\w+":[^,]*,)*?"LogLevel":"(?<level>\w+)")""")]
    private static partial Regex Level();

    private int PriorityOf(string line) => Level().Match(line).Groups["level"].Value switch
    {
        "crit" or "Critical" => 2,
        "fail" or "Error" => Error,
        "warn" or "Warning" or "warning" => 4,
        "info" or "Information" => Information,
        "dbug" or "Debug" or "trce" or "Trace" => 7,
        _ => usual,
    };
}
