using System.Buffers;
using System.Runtime.InteropServices;
using Coterie.Dynamo;
using Coterie.Server.Cql.Connections;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Dynamo;

/// <summary>A request body. Only received bytes count against the node's memory budget, so a large Content-Length alone blocks no other request.</summary>
internal sealed class RequestBody(RequestBudget budget)
{
    /// <summary>Bodies up to this size bypass the memory budget, so large bodies cannot block them. The connection limit bounds their total size.</summary>
    private const int FreeBytes = 16 * 1024;
    private const int ChunkBytes = 16 * 1024;

    private ArrayBufferWriter<byte> _bytes = new();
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

    /// <summary>Replaces the body with its inflated form, which has the size limit and the memory charge of an uncompressed body.</summary>
    /// <exception cref="DynamoException">The body is too large or damaged, or the memory budget is exhausted.</exception>
    public void Inflate(ContentCoding coding)
    {
        MemoryMarshal.TryGetArray(Bytes, out var sent);
        var (takenForSent, chunk) = (_taken, ArrayPool<byte>.Shared.Rent(ChunkBytes));
        (_bytes, _taken) = (new ArrayBufferWriter<byte>(), 0);
        try
        {
            using var stream = coding.Inflating(new MemoryStream(sent.Array!, sent.Offset, sent.Count));
            while (stream.Read(chunk) is > 0 and var count)
            {
                if (Append(new ReadOnlySequence<byte>(chunk, 0, count)) is { } refusal)
                {
                    throw refusal;
                }
            }

            if (!coding.IsComplete(sent, Bytes.Span))
            {
                throw Damaged(coding);
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            throw Damaged(coding);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
            budget.Return(takenForSent);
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

    /// <summary>DynamoDB answers a body that it cannot inflate with status 500.</summary>
    private static DynamoException Damaged(ContentCoding coding) => DynamoException.Internal($"The body of the request is not valid {coding.Name}");

    private static DynamoException TooLarge() => new("RequestEntityTooLarge", $"A request can have at most {DynamoLimits.RequestBytesMax} bytes", StatusCodes.Status413PayloadTooLarge);
}
