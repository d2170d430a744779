namespace Coterie.Server.Cql.Connections;

/// <summary>A node's memory budget for requests that are in flight or partly received. Requests over it are rejected.</summary>
public sealed class RequestBudget(long bytesMax)
{
    internal const string Refusal = "Too many bytes of requests are being answered by this node";

    private long _bytes;

    public RequestBudget()
        : this(Limits.CqlRequestBytesMax)
    {
    }

    public long Bytes => Interlocked.Read(ref _bytes);

    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= bytesMax)
        {
            return true;
        }

        Interlocked.Add(ref _bytes, -bytes);
        return false;
    }

    public void Return(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
