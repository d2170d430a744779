using System.Net;
using Microsoft.Extensions.Logging;
using OpenTelemetry;

namespace Coterie.Host.Telemetry;

/// <summary>Says in the log when what is sent does not arrive, and when it does again: a line for each change, however often it is tried.</summary>
/// <param name="what">Metrics or traces: there are receivers that take only one of them.</param>
internal sealed partial class Delivery(string what, Uri endpoint, ILogger log)
{
    private bool _isFailing;
    private string _reason = "it was refused";

    public HttpClient CreateClient(IEnumerable<KeyValuePair<string, string>> headers, TimeSpan patience)
    {
        var client = new HttpClient(new ReasonHandler(this)) { Timeout = patience };
        foreach (var (name, value) in headers)
        {
            client.DefaultRequestHeaders.Add(name, value);
        }

        return client;
    }

    /// <summary>Called after each try, by one thread.</summary>
    public ExportResult Note(ExportResult result)
    {
        var fails = result != ExportResult.Success;
        if (fails && !_isFailing)
        {
            LogFailing(what, endpoint, _reason);
        }
        else if (!fails && _isFailing)
        {
            LogArriving(what, endpoint);
        }

        _isFailing = fails;
        return result;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{What} are not reaching {Endpoint}: {Reason}. They are dropped until they do, and this will not be logged again")]
    private partial void LogFailing(string what, Uri endpoint, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "{What} are reaching {Endpoint} again")]
    private partial void LogArriving(string what, Uri endpoint);

    /// <summary>The library says only that something went wrong.</summary>
    private sealed class ReasonHandler(Delivery delivery) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return Look(base.Send(request, cancellationToken));
            }
            catch (Exception e)
            {
                Look(e);
                throw;
            }
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return Look(await base.SendAsync(request, cancellationToken));
            }
            catch (Exception e)
            {
                Look(e);
                throw;
            }
        }

        private HttpResponseMessage Look(HttpResponseMessage response)
        {
            delivery._reason = response.StatusCode != HttpStatusCode.OK ? $"{(int)response.StatusCode} {response.ReasonPhrase}"
                : response.Headers.TryGetValues("grpc-message", out var message) ? string.Join(' ', message)
                : "it was refused";
            return response;
        }

        private void Look(Exception error) => delivery._reason = error is OperationCanceledException ? "no answer in time" : error.Message;
    }
}
