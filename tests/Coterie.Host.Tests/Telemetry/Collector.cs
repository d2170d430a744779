using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.Host.Tests.Telemetry;

/// <summary>A test collector that receives and decodes OTLP over plain HTTP or gRPC.</summary>
internal sealed class Collector : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly WebApplication _server;
    private readonly Channel<Metric> _metrics = Channel.CreateUnbounded<Metric>();
    private readonly Channel<Span> _spans = Channel.CreateUnbounded<Span>();

    private Collector(bool isGrpc)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            System.Net.IPAddress.Loopback, 0, listen => listen.Protocols = isGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _server = builder.Build();
        _server.Run(context => TakeAsync(context, isGrpc));
    }

    public Uri Endpoint => new(_server.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single());

    /// <summary>While true, the collector answers every request with an error.</summary>
    public bool Refuses { get; set; }

    public int Refused { get; private set; }

    /// <summary>The request headers, each with its most recent value.</summary>
    public ConcurrentDictionary<string, string> Headers { get; } = new(StringComparer.OrdinalIgnoreCase);

    public static async Task<Collector> StartAsync(bool isGrpc = false)
    {
        var collector = new Collector(isGrpc);
        await collector._server.StartAsync();
        return collector;
    }

    /// <summary>Waits for the next metric that matches the predicate.</summary>
    public Task<Metric> MetricAsync(Func<Metric, bool> wanted, CancellationToken cancellationToken) => NextAsync(_metrics, wanted, cancellationToken);

    public Task<Span> SpanAsync(Func<Span, bool> wanted, CancellationToken cancellationToken) => NextAsync(_spans, wanted, cancellationToken);

    /// <summary>The number of received spans that the test has not read yet.</summary>
    public int SpansLeft => _spans.Reader.Count;

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    public static Dictionary<string, string> Attributes(IEnumerable<ProtobufMessage> attributes) =>
        attributes.ToDictionary(one => one.Text(1), one => one.All(2).Single() is var value && value.Has(1) ? value.Text(1) : $"{value.Number(3)}");

    private static async Task<T> NextAsync<T>(Channel<T> all, Func<T, bool> wanted, CancellationToken cancellationToken)
    {
        await foreach (var one in all.Reader.ReadAllAsync(cancellationToken))
        {
            if (wanted(one))
            {
                return one;
            }
        }

        throw new InvalidOperationException("The collector has ended");
    }

    private async Task TakeAsync(HttpContext context, bool isGrpc)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        foreach (var (name, value) in context.Request.Headers)
        {
            Headers[name] = value.ToString();
        }

        if (Refuses)
        {
            Refused++;
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        var bytes = body.ToArray().AsMemory();
        if (isGrpc)
        {
            Assert.Equal(bytes.Length - GrpcPrefixBytes, BinaryPrimitives.ReadInt32BigEndian(bytes.Span[1..]));
            bytes = bytes[GrpcPrefixBytes..];
        }

        switch (context.Request.Path.Value)
        {
            case "/v1/metrics" or "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export":
                Take(bytes, _metrics, static (resource, metric) => new Metric(resource, metric));
                break;
            case "/v1/traces" or "/opentelemetry.proto.collector.trace.v1.TraceService/Export":
                Take(bytes, _spans, static (resource, span) => new Span(resource, span));
                break;
            default:
                context.Response.StatusCode = StatusCodes.Status404NotFound;
                return;
        }

        context.Response.ContentType = isGrpc ? "application/grpc" : "application/x-protobuf";
        if (isGrpc)
        {
            await context.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
            context.Response.AppendTrailer("grpc-status", "0");
        }
    }

    private static void Take<T>(ReadOnlyMemory<byte> bytes, Channel<T> all, Func<Dictionary<string, string>, ProtobufMessage, T> make)
    {
        foreach (var of in new ProtobufMessage(bytes).All(1))
        {
            var resource = Attributes(of.All(1).Single().All(1));
            foreach (var one in of.All(2).SelectMany(static scope => scope.All(2)))
            {
                all.Writer.TryWrite(make(resource, one));
            }
        }
    }
}

/// <param name="Resource">The resource attributes, which identify the sender.</param>
internal sealed record Metric(Dictionary<string, string> Resource, ProtobufMessage Message)
{
    private const int HistogramField = 9;

    public string Name => Message.Text(1);

    /// <summary>The histogram data point with this <c>kind</c> attribute. Null if there is none, or if this is not a histogram.</summary>
    public ProtobufMessage? Histogram(string kind) =>
        Message.All(HistogramField).SelectMany(static histogram => histogram.All(1)).FirstOrDefault(point => Collector.Attributes(point.All(9)).ContainsValue(kind));
}

/// <param name="Resource">The resource attributes, which identify the sender.</param>
internal sealed record Span(Dictionary<string, string> Resource, ProtobufMessage Message)
{
    public string TraceId => Message.Hex(1);

    public string Id => Message.Hex(2);

    public string Parent => Message.Hex(4);

    public string Name => Message.Text(5);

    public ulong Kind => Message.Number(6);

    public Dictionary<string, string> Attributes => Collector.Attributes(Message.All(9));

    public IEnumerable<string> Events => Message.All(11).Select(static happened => happened.Text(2));

    /// <summary>The OTLP status code; 2 means error.</summary>
    public ulong Status => Message.All(15).FirstOrDefault()?.Number(3) ?? 0;
}
