using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Coterie.Host.Access;
using Coterie.Server.Access;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests.Access;

public sealed class AuditFileTests : IDisposable
{
    private static readonly IPEndPoint From = IPEndPoint.Parse("10.0.0.9:4711");

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-audit-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task Each_audit_event_is_a_line_of_JSON()
    {
        var path = Path.Combine(_directory.FullName, "audit");
        await WriteAsync(path, new AuditEvent(AuditKind.LoginRefused, "ann\n\"", From, "wrong"), new AuditEvent(AuditKind.Changed, null, From, new string('x', 1 << 20)));
        await WriteAsync(path, new AuditEvent(AuditKind.Login, "ann", From, ""));

        var lines = (await File.ReadAllLinesAsync(path)).Select(static line => JsonElement.Parse(line)).ToList();
        Assert.Equal(["LoginRefused", "Changed", "Login"], lines.Select(static line => line.GetProperty("event").GetString()));
        Assert.Equal(("ann\n\"", "10.0.0.9:4711"), (lines[0].GetProperty("role").GetString(), lines[0].GetProperty("from").GetString()));
        Assert.InRange(lines[1].GetProperty("text").GetString()!.Length, 1_000, 20_000);
    }

    /// <summary>A missing folder fails when the file is opened. Linux's full device fails when it is closed.</summary>
    [Theory]
    [InlineData("missing/audit")]
    [InlineData("/dev/full")]
    public async Task Events_that_could_not_be_written_are_counted_in_the_file(string unwritable)
    {
        var path = Path.Combine(_directory.FullName, "audit");
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs /dev/full, and symbolic links without a privilege");
        File.CreateSymbolicLink(path, unwritable);
        var log = new Errors();
        await using (var audit = new AuditFile(path, TimeProvider.System, log))
        {
            for (var i = 0; i < 3; i++)
            {
                audit.Record(new AuditEvent(AuditKind.Login, "ann", From, "lost"));
                Assert.Contains(path, await log.NextAsync(), StringComparison.Ordinal);
            }

            File.Delete(path);
            audit.Record(new AuditEvent(AuditKind.Login, "ann", From, "kept"));
        }

        var texts = (await File.ReadAllLinesAsync(path)).Select(static line => (string)JsonNode.Parse(line)!["text"]!);
        Assert.Equal(["kept", "3 events are missing here"], texts.Select(static text => text.Split(':')[0]));
    }

    /// <summary>Read access to the secret decides who can create the first role.</summary>
    [Fact]
    public void The_operator_secret_is_readable_only_by_the_nodes_user()
    {
        var file = OperatorFile.Create(_directory.FullName, IPEndPoint.Parse("127.0.0.1:9180"));
        Assert.Equal(file, OperatorFile.Read(_directory.FullName));
        Assert.True(file.Matches(file.Secret));
        Assert.False(file.Matches(file.Secret[1..]));
        Assert.False(file.Matches(null));
        Assert.NotEqual(file.Secret, OperatorFile.Create(_directory.FullName, IPEndPoint.Parse("127.0.0.1:9180")).Secret);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_directory.FullName, "coterie.operator")));
        }
    }

    private static async Task WriteAsync(string path, params AuditEvent[] events)
    {
        await using var audit = new AuditFile(path, TimeProvider.System, NullLogger<AuditFile>.Instance);
        foreach (var happened in events)
        {
            audit.Record(happened);
        }
    }

    private sealed class Errors : ILogger
    {
        private readonly Channel<string> _lines = Channel.CreateBounded<string>(16);

        public Task<string> NextAsync() => _lines.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _lines.Writer.TryWrite(formatter(state, exception));
    }
}
