using Coterie.Model.Messages;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary>Handles one GET request to the admin address.</summary>
/// <param name="cancellationToken">Cancelled when the client disconnects.</param>
internal delegate ValueTask<AdminAnswer> AdminRoute(IQueryCollection query, CancellationToken cancellationToken);

/// <summary>The response to one admin request.</summary>
internal readonly record struct AdminAnswer(int Status, string ContentType, string Body)
{
    public const string PlainText = NodeQuestionReply.TextType;

    public const string Json = NodeQuestionReply.JsonType;

    /// <summary>The Prometheus text exposition format, version 0.0.4.</summary>
    public const string Prometheus = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>The response header that carries <see cref="By"/>.</summary>
    public const string ByHeader = "Coterie-Node";

    public static AdminAnswer NotReady => Text(503, "not ready: this node is not yet a member of its cluster");

    /// <summary>The node that produced the response, or null for this node.</summary>
    public NodeId? By { get; init; }

    public static AdminAnswer Of(NodeQuestionReply reply) => new(reply.Status, reply.ContentType, reply.Text);

    public static AdminAnswer Text(int status, string line) => new(status, PlainText, $"{line}\n");
}
