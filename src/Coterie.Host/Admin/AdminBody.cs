using System.Text.Json.Serialization.Metadata;
using Coterie.Model.Messages;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary>
/// Reads the body of a state-changing request and guards against CSRF from the operator's browser. A form can post to any address, but the
/// JSON content type needs a CORS preflight, which this server never approves.
/// </summary>
internal static class AdminBody
{
    /// <summary>The maximum size of a request body. It is large enough to name every node of a large cluster.</summary>
    public const int BytesMax = 64 * 1024;

    /// <summary>The maximum bytes of a rejected body that are read and discarded. A client that sends more is disconnected.</summary>
    public const int DroppedBytesMax = 1024 * 1024;

    /// <summary>Returns the error response for an unacceptable request, or null if its body may be read.</summary>
    public static AdminAnswer? Refusal(HttpRequest request)
    {
        if (request.Headers.Origin.Count > 0 || request.Headers["Sec-Fetch-Site"].Count > 0)
        {
            return new AdminAnswer(StatusCodes.Status403Forbidden, AdminAnswer.PlainText, "Requests from web pages are not served here.\n");
        }

        if (!request.HasJsonContentType())
        {
            return new AdminAnswer(StatusCodes.Status415UnsupportedMediaType, AdminAnswer.PlainText, "The body must be application/json.\n");
        }

        return request.ContentLength > BytesMax ? TooLarge : null;
    }

    /// <summary>Deserializes the body. Returns null if it is not a valid request of this type.</summary>
    public static T? Parse<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> type)
        where T : class => NodeQuestion.Parse(body, type);

    /// <returns>The body, or the error response to send instead.</returns>
    public static async Task<(ReadOnlyMemory<byte> Body, AdminAnswer? Refusal)> ReadAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var body = new byte[BytesMax + 1];
        try
        {
            var length = await request.Body.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancellationToken);
            return length > BytesMax ? (default, TooLarge) : (body.AsMemory(0, length), null);
        }
        catch (BadHttpRequestException exception)
        {
            return (default, new AdminAnswer(exception.StatusCode, AdminAnswer.PlainText, "The body cannot be read.\n"));
        }
    }

    /// <summary>
    /// Reads and discards the rest of a rejected body. Closing a connection while the client is still writing resets it, and the client
    /// would see a broken pipe instead of the error response (RFC 9112 §9.6).
    /// </summary>
    public static async Task DropAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await request.Body.CopyToAsync(Stream.Null, cancellationToken);
        }
        catch (BadHttpRequestException)
        {
            // The body is too long, too slow or truncated. Send the error response anyway, as a best effort.
        }
    }

    private static AdminAnswer TooLarge { get; } =
        new(StatusCodes.Status413PayloadTooLarge, AdminAnswer.PlainText, $"The body can have at most {BytesMax} bytes.\n");
}
