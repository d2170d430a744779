using System.Collections;
using Coterie.Host.Configuration;
using Coterie.Host.Telemetry;

namespace Coterie.Host.Tests.Telemetry;

public sealed class TelemetrySettingsTests : IDisposable
{
    private static readonly string[] Node =
        ["--ClusterName=test", "--DataDirectory=/tmp/somewhere", "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000", "--Admin:Address=127.0.0.1:9180", "--InitialNodes=127.0.0.1:7000"];

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Telemetry_is_off_without_an_endpoint()
    {
        Assert.Null(Read([], out var problems));
        Assert.Null(Read([("OTEL_EXPORTER_OTLP_ENDPOINT", ""), ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"), ("OTEL_SERVICE_NAME", "db")], out _));
        Assert.Empty(problems);
    }

    [Theory]
    [InlineData("http://collector:4317", "", true)]
    [InlineData("http://collector:4318", "", false)]
    [InlineData("https://example.org/otlp", "", false)]
    [InlineData("https://example.org", "grpc", true)]
    [InlineData("http://collector:4317", "http/protobuf", false)]
    public void The_port_determines_the_protocol_unless_one_is_configured(string endpoint, string protocol, bool isGrpc)
    {
        var options = Read([], out var problems, [$"--Telemetry:Endpoint={endpoint}", .. protocol.Length > 0 ? new[] { $"--Telemetry:Protocol={protocol}" } : []]);
        Assert.Empty(problems);
        Assert.Equal((endpoint, isGrpc), (options!.Endpoint.OriginalString, options.IsGrpc));
    }

    [Fact]
    public void The_OTEL_variables_apply_unless_a_node_setting_overrides_them()
    {
        (string, string)[] environment =
            [("OTEL_EXPORTER_OTLP_ENDPOINT", "http://all:4318"), ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"), ("OTEL_EXPORTER_OTLP_HEADERS", "authorization=Basic%20YTpi, x-team=one")];
        var options = Read(environment, out var problems)!;
        var own = Read(environment, out _, ["--Telemetry:Endpoint=http://own:4318"])!;
        Assert.Empty(problems);
        Assert.Equal(("all", true), (options.Endpoint.Host, options.IsGrpc));
        Assert.Equal(["authorization: Basic YTpi", "x-team: one"], options.Headers.Select(static header => $"{header.Key}: {header.Value}"), StringComparer.OrdinalIgnoreCase);
        Assert.Equal("own", own.Endpoint.Host);
    }

    [Fact]
    public void Headers_come_from_a_file_a_line_each()
    {
        File.WriteAllText(_file, "Authorization=Bearer a=b\r\nx-team=one\n");
        var options = Read([("OTEL_EXPORTER_OTLP_HEADERS", "x-other=1")], out var problems, ["--Telemetry:Endpoint=http://own:4318", $"--Telemetry:HeadersFile={_file}"])!;
        Assert.Empty(problems);
        Assert.Equal(["Authorization: Bearer a=b", "x-team: one"], options.Headers.Select(static header => $"{header.Key}: {header.Value}"));
    }

    [Theory]
    [InlineData("--Telemetry:Endpoint=collector:4317", "'collector:4317' is not an http or https URL, as in http://127.0.0.1:4317")]
    [InlineData("--Telemetry:Endpoint=/v1", "is not an http or https URL")]
    [InlineData("--Telemetry:Protocol=http/json", "'http/json' is neither grpc nor http/protobuf")]
    [InlineData("--Telemetry:Interval=2h", "is not between 0s and 1h")]
    [InlineData("--Telemetry:HeadersFile=/nowhere/at/all", "cannot be read")]
    public void An_invalid_telemetry_setting_is_reported(string argument, string problem)
    {
        Read([("OTEL_EXPORTER_OTLP_ENDPOINT", "http://all:4318")], out var problems, [argument]);
        Assert.Contains(problem, Assert.Single(problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secret")]
    [InlineData("x-team=one,=secret")]
    [InlineData("x y=secret")]
    public void An_invalid_header_is_not_shown_because_it_may_be_a_secret(string headers)
    {
        Read([("OTEL_EXPORTER_OTLP_ENDPOINT", "http://all:4318"), ("OTEL_EXPORTER_OTLP_HEADERS", headers)], out var problems);
        Assert.DoesNotContain("secret", Assert.Single(problems), StringComparison.Ordinal);
        Assert.StartsWith("OTEL_EXPORTER_OTLP_HEADERS has an invalid header", problems[0], StringComparison.Ordinal);
    }

    private static TelemetryOptions? Read((string Name, string Value)[] environment, out List<string> problems, params string[] arguments)
    {
        problems = [];
        var variables = new Hashtable();
        foreach (var (name, value) in environment)
        {
            variables[name] = value;
        }

        return HostOptionsReader.Read(file: null, variables, [.. Node, .. arguments], problems, out _)?.Telemetry;
    }
}
