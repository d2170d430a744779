using System.Buffers;
using Coterie.Dynamo;
using Coterie.Server.Cql.Connections;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Dynamo;

/// <summary>A request body. Only received bytes count against the node's memory budget, so a large Content-Length alone blocks no other request.</summary>
internal sealed class RequestBody(RequestBudget budget)
{
    /// <summary>Bodies up to this size bypass the memory budget, so large bodies cannot block them. The connection limit bounds their total size.</summary>
    private const int FreeBytes = 16 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private long _taken;

    public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;

    /// <exception cref="DynamoException">The body is too large or truncated, or the memory budget is exhausted.</exception>
    public async ValueTask ReadAsync(HttpRequest request)
    {
        if (request.ContentLength > DynamoLimits.RequestBytesMax)
        {
            throw TooLarge();
        }

        try
        {
            for (var isWhole = false; !isWhole;)
            {
                var read = await request.BodyReader.ReadAsync();
                var refusal = Append(read.Buffer);
                request.BodyReader.AdvanceTo(read.Buffer.End);
                isWhole = refusal is null ? read.IsCompleted : throw refusal;
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            throw DynamoException.Serialization("The body of the request is cut off");
        }
    }

    public static DynamoException Overloaded() => DynamoException.Throttled("This node has too many large requests under way");

    public void Release() => budget.Return(_taken);

    private DynamoException? Append(in ReadOnlySequence<byte> more)
    {
        var length = _bytes.WrittenCount + more.Length;
        var needed = Math.Max(0, length - FreeBytes) - _taken;
        if (length > DynamoLimits.RequestBytesMax)
        {
            return TooLarge();
        }

        if (needed > 0 && !budget.TryTake(needed))
        {
            return Overloaded();
        }

        _taken += needed;
        more.CopyTo(_bytes.GetSpan((int)more.Length));
        _bytes.Advance((int)more.Length);
        return null;
    }

    private static DynamoException TooLarge() => new("RequestEntityTooLarge", $"A request can have at most {DynamoLimits.RequestBytesMax} bytes", StatusCodes.Status413PayloadTooLarge);
}
