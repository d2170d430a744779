using System.Buffers;
using Coterie.Backups.Runtime;
using Coterie.Backups.Writing;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Admin.Peers;

/// <summary>Handles admin requests forwarded by peers, using the same endpoints as the local admin address.</summary>
/// <remarks>The node needs this handler, and the endpoints need the node. So the handler is created first and given its endpoints later.</remarks>
internal sealed partial class PeerAdminHandler(ILogger logger) : IRequestHandler, IAsyncDisposable
{
    private const int AtOnceMax = 16;

    /// <summary>
    /// The paths that peers may call: only those needed by cluster-wide commands and console pages. Lab actions, and actions that any node
    /// can perform for the whole cluster, must be requested at an admin address.
    /// </summary>
    private static readonly string[] Allowed =
    [
        "/accept-loss", "/api/history", NewConnectionsReport.Path, "/api/partitions", "/api/ring", "/api/snapshots", "/api/status",
        StalenessReport.Path, .. NodeBackups.StepPaths, "/compact", "/declare-rollback", "/metrics", "/repair", "/snapshot", "/snapshot/clear",
    ];

    private readonly SemaphoreSlim _permits = new(AtOnceMax);
    private volatile AdminEndpoints? _service;

    public static string AllowedText { get; } = string.Join(' ', Allowed);

    public static bool Allows(string path) => Allowed.Contains(path, StringComparer.Ordinal)
        || path.StartsWith("/compact/", StringComparison.Ordinal)
        || path.StartsWith("/repair/", StringComparison.Ordinal) || path.StartsWith(PartJobs.PartPath + "/", StringComparison.Ordinal);

    public void Open(AdminEndpoints service) => _service = service;

    public void Handle(in Request request)
    {
        var question = NodeQuestion.Read(request.Body);
        if (_service is not { } service || !_permits.Wait(0))
        {
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        // Run on the thread pool: some handlers are slow, and this thread must keep receiving. DisposeAsync waits for running handlers.
        var reply = request.Reply;
        _ = Task.Run(() => AnswerAsync(service, question, reply));
    }

    public async ValueTask DisposeAsync()
    {
        for (var i = 0; i < AtOnceMax; i++)
        {
            await _permits.WaitAsync();
        }

        _permits.Dispose();
    }

    private async Task AnswerAsync(AdminEndpoints service, NodeQuestion question, ReplyTo reply)
    {
        var answer = new ArrayBufferWriter<byte>();
        try
        {
            (await AnswerAsync(service, question)).Write(answer);
        }
        catch (Exception exception)
        {
            // Whatever the handler threw, report the failure to the sender and keep serving.
            LogFailed(question.Path, exception);
            answer.ResetWrittenCount();
            NodeQuestionReply.Line(StatusCodes.Status500InternalServerError, $"{question.Path} failed: {exception.Message}").Write(answer);
        }

        reply.Send(ReplyStatus.Ok, answer.WrittenSpan);
        _permits.Release();
    }

    private static async Task<NodeQuestionReply> AnswerAsync(AdminEndpoints service, NodeQuestion question)
    {
        if (!Allows(question.Path))
        {
            return NodeQuestionReply.Line(StatusCodes.Status403Forbidden, $"other nodes can only query {AllowedText}");
        }

        var answer = service.FindGetHandler(question.Path) is { } route ? await route(QueryCollection.Empty, CancellationToken.None)
            : service.FindPostHandler(question.Path) is { } begin ? await begin(question.Body)
            : new AdminAnswer(StatusCodes.Status404NotFound, AdminAnswer.PlainText, $"there is nothing at {question.Path}\n");
        return answer.Body.Length > Limits.NodeAnswerBytesMax / 3 && System.Text.Encoding.UTF8.GetByteCount(answer.Body) > Limits.NodeAnswerBytesMax
            ? NodeQuestionReply.Line(
                StatusCodes.Status507InsufficientStorage,
                $"the answer exceeds the limit of {Limits.NodeAnswerBytesMax} bytes for answers between nodes")
            : new NodeQuestionReply(answer.Status, answer.ContentType, answer.Body);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Another node's request for {Path} failed")]
    private partial void LogFailed(string path, Exception exception);
}
