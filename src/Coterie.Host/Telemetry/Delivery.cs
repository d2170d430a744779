using System.Net;
using Microsoft.Extensions.Logging;
using OpenTelemetry;

namespace Coterie.Host.Telemetry;

/// <summary>Logs when telemetry exports start failing and when they recover: one line per change, not per attempt.</summary>
/// <param name="what">"Metrics" or "Traces". The two are tracked separately, because some collectors accept only one of them.</param>
internal sealed partial class Delivery(string what, Uri endpoint, ILogger log)
{
    private bool _isFailing;
    private string _reason = "it was refused";

    public HttpClient CreateClient(IEnumerable<KeyValuePair<string, string>> headers, TimeSpan maxWait)
    {
        var client = new HttpClient(new ReasonHandler(this)) { Timeout = maxWait };
        foreach (var (name, value) in headers)
        {
            client.DefaultRequestHeaders.Add(name, value);
        }

        return client;
    }

    /// <summary>Records the result of an export attempt. Called by one thread only.</summary>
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

    /// <summary>Captures the reason for a failed export, which the OpenTelemetry library does not report.</summary>
    private sealed class ReasonHandler(Delivery delivery) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return RecordReason(base.Send(request, cancellationToken));
            }
            catch (Exception e)
            {
                RecordReason(e);
                throw;
            }
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return RecordReason(await base.SendAsync(request, cancellationToken));
            }
            catch (Exception e)
            {
                RecordReason(e);
                throw;
            }
        }

        private HttpResponseMessage RecordReason(HttpResponseMessage response)
        {
            delivery._reason = response.StatusCode != HttpStatusCode.OK ? $"{(int)response.StatusCode} {response.ReasonPhrase}"
                : response.Headers.TryGetValues("grpc-message", out var message) ? string.Join(' ', message)
                : "it was refused";
            return response;
        }

        private void RecordReason(Exception error) => delivery._reason = error is OperationCanceledException ? "no answer in time" : error.Message;
    }
}
