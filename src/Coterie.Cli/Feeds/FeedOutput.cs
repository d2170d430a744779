using Coterie.Cli.Cql;
using Coterie.Clients.Feeds;
using Coterie.Model.Feeds;
using Coterie.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Cli.Feeds;

/// <summary>Prints each record of a feed as one line on standard output.</summary>
internal sealed class FeedOutput(bool isJson) : IDisposable
{
    private const int BrokenPipe = 32;

    private readonly TextWriter _output = Console.IsOutputRedirected ? new StreamWriter(Open()) { AutoFlush = true } : Console.Out;

    public static bool IsClosedPipe(IOException error) => error.HResult == BrokenPipe;

    /// <param name="record">Its row is a result with one row.</param>
    public void Write(FeedRecord<CqlResult> record)
    {
        if (isJson)
        {
            JsonRows.Write(_output, record.Row);
            return;
        }

        // The table's own columns come before those that the feed adds.
        var values = record.Row.Columns!.Zip(record.Row.Rows[0], static (column, value) => (column.Name, column.Type, Value: value))
            .Where(static one => one.Value is not null && one.Name is not (FeedNames.Shard or FeedNames.Sequence or FeedNames.Id or FeedNames.TableId))
            .OrderBy(static one => one.Name.StartsWith(FeedNames.Prefix, StringComparison.Ordinal))
            .Select(static one => (one.Name, Text: ValueText.Format(one.Type, one.Value)))
            .ToList();
        var operation = values.Find(static one => one.Name == FeedNames.Operation).Text;
        var rest = values.Where(static one => one.Name != FeedNames.Operation).Select(static one => $"{ValueText.Escape(one.Name)}={one.Text}");
        _output.WriteLine($"{record.Shard}:{record.Number} {operation} {string.Join(' ', rest)}");
    }

    /// <summary>Every line is flushed already. The writer is not disposed, because that would write to a closed pipe again.</summary>
    public void Dispose() => (_output as StreamWriter)?.BaseStream.Dispose();

    /// <summary>The console's stream ignores a closed pipe, so a pipe is opened directly.</summary>
    private static Stream Open() => !OperatingSystem.IsWindows()
        && new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0) is { CanSeek: false } pipe
        ? pipe
        : Console.OpenStandardOutput();
}
