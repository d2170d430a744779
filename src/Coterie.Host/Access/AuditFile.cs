using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using Coterie.Server.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Access;

/// <summary>
/// Writes the audit log as JSON lines. The file is opened for each write, so that it can be rotated at any time. Events that arrive faster
/// than the disk can take them, or that cannot be written, are dropped, and their count is later written to the file.
/// </summary>
internal sealed partial class AuditFile : IAuditLog, IAsyncDisposable
{
    private const int WaitingMax = 10_000;
    private const int TextMax = 10_000;

    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Channel<AuditLine> _lines = Channel.CreateBounded<AuditLine>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });
    private readonly Task _writing;
    private long _missing;

    public AuditFile(string path, TimeProvider time, ILogger log)
    {
        (_path, _time, _log) = (path, time, log);
        _writing = WriteAllAsync();
    }

    public void Record(in AuditEvent happened)
    {
        var text = happened.Text.Length <= TextMax ? happened.Text : $"{happened.Text.AsSpan(0, TextMax)}…";
        if (!_lines.Writer.TryWrite(new AuditLine(_time.GetUtcNow(), happened.Kind, happened.Role, happened.From.ToString(), text)))
        {
            Interlocked.Increment(ref _missing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _lines.Writer.TryComplete();
        await _writing;
    }

    private async Task WriteAllAsync()
    {
        while (await _lines.Reader.WaitToReadAsync())
        {
            // The events that this turn accounts for. They are not safe until the file is closed.
            var taken = 0L;
            try
            {
                await using var file = new FileStream(_path, Options());
                while (_lines.Reader.TryRead(out var line))
                {
                    taken++;
                    await WriteAsync(file, line);
                }

                if (Interlocked.Exchange(ref _missing, 0) is > 0 and var missing)
                {
                    taken += missing;
                    var text = $"{missing} events are missing here: they came faster than they could be written, or writing failed";
                    await WriteAsync(file, new AuditLine(_time.GetUtcNow(), null, null, null, text));
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                while (_lines.Reader.TryRead(out _))
                {
                    taken++;
                }

                Interlocked.Add(ref _missing, taken);
                LogNotWritten(_path, e.Message);
            }
        }
    }

    private static FileStreamOptions Options()
    {
        var options = new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.Read };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        }

        return options;
    }

    private static async Task WriteAsync(FileStream file, AuditLine line)
    {
        await file.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(line, AuditJson.Default.AuditLine));
        await file.WriteAsync("\n"u8.ToArray());
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The audit log {Path} cannot be written, so current events are missing from it: {Reason}")]
    private partial void LogNotWritten(string path, string reason);
}

internal sealed record AuditLine(DateTimeOffset Time, AuditKind? Event, string? Role, string? From, string Text);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AuditLine))]
internal sealed partial class AuditJson : JsonSerializerContext;
