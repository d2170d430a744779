namespace Coterie.S3;

/// <summary>An HTTP handler that inspects and adjusts each response before the SDK gets it.</summary>
internal sealed class S3Responses(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int CompletionBytesMax = 1024 * 1024;
    private const int RegionLengthMax = 64;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        try
        {
            if (!response.IsSuccessStatusCode)
            {
                NoteRegion(response);
            }
            else if (request.Method == HttpMethod.Get)
            {
                HideMd5(response);
            }
            else if (request.Method == HttpMethod.Post)
            {
                await AwaitCompletionAsync(response, cancellationToken);
            }

            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static void NoteRegion(HttpResponseMessage response)
    {
        if (response.Headers.NonValidated.TryGetValues("x-amz-bucket-region", out var values)
            && values.ToString() is { Length: > 0 and <= RegionLengthMax } region
            && region.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-'))
        {
            S3Attempt.Current?.BucketRegion = region;
        }
    }

    /// <summary>
    /// Appends a hyphen to a download's ETag, which keeps the SDK from checking the content against it as an MD5. Many servers use other
    /// kinds of tag, and a backup's own checksums show better which part is damaged.
    /// </summary>
    private static void HideMd5(HttpResponseMessage response)
    {
        if (response.Headers.NonValidated.TryGetValues("ETag", out var values))
        {
            var tag = $"\"{values.ToString().Trim('"')}-\"";
            response.Headers.Remove("ETag");
            response.Headers.TryAddWithoutValidation("ETag", tag);
        }
    }

    /// <summary>
    /// Buffers the response to a POST, and counts each received piece as progress. Completing a multipart upload can take minutes, during
    /// which the server sends only white space.
    /// </summary>
    private static async Task AwaitCompletionAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var original = response.Content;
        using var received = new MemoryStream();
        var (source, piece) = (await original.ReadAsStreamAsync(cancellationToken), new byte[4_096]);
        while (await source.ReadAsync(piece, cancellationToken) is > 0 and var length)
        {
            S3Attempt.Current?.Progress();
            received.Write(
                piece, 0, received.Length + length <= CompletionBytesMax ? length : throw new IOException("the answer is too long"));
        }

        response.Content = new ByteArrayContent(received.ToArray());
        response.Content.Headers.ContentType = original.Headers.ContentType;
    }
}
