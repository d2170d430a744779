using System.Net;
using Coterie.Dynamo;
using Coterie.Model.Time;
using Coterie.Server;
using Coterie.Server.Access;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Dynamo;

/// <summary>Logs and audits signature checks. Rejections can be as frequent as requests, so all are counted but only a few are logged.</summary>
internal sealed partial class SignatureLog(ServerCounters counters, IAuditLog audit, TimeProvider time, ILogger log)
{
    private const int RefusalsPerMinuteMax = 60;
    private const int LoginsPerHourMax = 10_000;

    private readonly OncePerPeriod<(IPAddress From, string? Key, string Error)> _refusals = new(TimeSpan.FromMinutes(1), RefusalsPerMinuteMax, time);
    private readonly OncePerPeriod<(IPAddress From, string Key)> _logins = new(TimeSpan.FromHours(1), LoginsPerHourMax, time);
    private long _suppressed;

    public void Admitted(IPEndPoint from, Signer signer)
    {
        if (_logins.IsFirst((from.Address, signer.Key.Id)))
        {
            audit.Record(new AuditEvent(AuditKind.Login, signer.Role.Name, from, $"access key {signer.Key.Id}"));
        }
    }

    /// <param name="signer">Null if the request names no access key of this cluster.</param>
    public void Refused(IPEndPoint from, Signer? signer, DynamoException error)
    {
        counters.SignaturesRefused.Increment();
        if (!_refusals.IsFirst((from.Address, signer?.Key.Id, error.Type)))
        {
            Interlocked.Increment(ref _suppressed);
            return;
        }

        var key = signer is null ? "" : $"access key {signer.Key.Id}{(signer.Role.CanLogin ? "" : ", whose role may not log in")}: ";
        var others = Interlocked.Exchange(ref _suppressed, 0) is > 0 and var untold ? $" ({untold} other requests were refused since the last such line)" : "";
        var reason = $"{key}{error.Type}: {error.Message}{others}";
        LogRefused(from, reason);
        audit.Record(new AuditEvent(AuditKind.LoginRefused, signer?.Role.Name, from, reason));
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "This node's DynamoDb:KeyFile is not the one that sealed the cluster's access keys, so it cannot check signatures: "
            + "give it the other nodes' file and restart it")]
    public partial void OtherKeyFile();

    [LoggerMessage(Level = LogLevel.Warning, Message = "A request of DynamoDB's API from {From} was refused: {Reason}")]
    private partial void LogRefused(IPEndPoint from, string reason);
}
