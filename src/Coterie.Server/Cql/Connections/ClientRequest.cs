using System.Buffers;
using Coterie.Cql.Plans;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Cql.Prepared;
using Coterie.Server.Cql.Tracing;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// A client request, from its frame to its response. Instances are pooled, and the next request reuses the frame buffer, parameters,
/// mutations and response. It has one owner at a time: the connection that read it, then the handler that answers it.
/// </summary>
public sealed class ClientRequest
{
    private readonly Action _continuation;
    private readonly RequestPool _pool;
    private CqlConnection? _connection;
    private ValueTask _answering;
    private byte[] _body = [];
    private int _bodyLength;
    private long _charged;

    internal ClientRequest(RequestPool pool)
    {
        _pool = pool;
        _continuation = Finish;
        Mutations = new MutationSet(Charge);
        Rows = new FrameWriter { Growing = ChargeRows };
    }

    public FrameHeader Header { get; private set; }

    /// <summary>The frame's body, decompressed. Values are slices of it.</summary>
    public ReadOnlyMemory<byte> Body => _body.AsMemory(0, _bodyLength);

    public Session Session => Connection.Session;

    /// <summary>The keyspace for unqualified names: the request's own, or else the connection's.</summary>
    public string? Keyspace => Parameters.Keyspace ?? Session.Keyspace;

    public FrameWriter Response { get; } = new();

    /// <summary>Buffers rows during a read, because the metadata that precedes them in the response is known only afterwards.</summary>
    public FrameWriter Rows { get; }

    public QueryParameters Parameters { get; } = new();

    public BoundValues Values { get; } = new();

    /// <summary>Scratch space for values that must be reordered, or split among the statements of a batch.</summary>
    public BoundValues OwnValues { get; } = new();

    /// <summary>The values of one statement of a batch.</summary>
    public BoundValues PartValues { get; } = new();

    public MutationSet Mutations { get; }

    public List<BatchStatement> Statements { get; } = [];

    public PayloadRequest Payload { get; set; }

    /// <summary>The warnings to send with the response.</summary>
    public string[] Warnings { get; set; } = [];

    /// <summary>The request's trace. Null if it is not traced.</summary>
    internal Trace? Trace { get; set; }

    /// <summary>Whether the coordinator must record a replica report, for the client or for the trace.</summary>
    public bool WantsReport => Payload.WantsReport || Trace is not null;

    /// <summary>Whether the message was parsed. Later errors are due to the statement or the server, not the protocol.</summary>
    public bool IsParsed { get; set; }

    /// <summary>The statement being executed. Null for a BATCH message, and until the statement is known.</summary>
    internal StatementContext? Statement { get; set; }

    /// <summary>The kind of request. Set once its statement is known.</summary>
    public RequestKind Kind { get; set; }

    /// <summary>The first table that the request reads or writes. Null for a system table, and until the statement is known.</summary>
    internal TableSchema? Table { get; set; }

    /// <summary>The <c>TimeProvider</c> timestamp at which the frame had fully arrived. For a throttled request, the time at which it was admitted.</summary>
    public long ArrivedAt { get; set; }

    internal CqlConnection Connection => _connection!;

    /// <summary>Copies the frame's body into the request's own buffer, so that the connection can continue reading.</summary>
    internal void Load(CqlConnection connection, in FrameHeader header, in ReadOnlySequence<byte> body, long charged, long arrivedAt)
    {
        _connection = connection;
        Header = header;
        _charged = charged;
        ArrivedAt = arrivedAt;
        SetBodyLength((int)body.Length);
        body.CopyTo(_body);
    }

    /// <summary>Replaces a compressed body by its plain form.</summary>
    /// <exception cref="Model.MalformedDataException">The body is not valid LZ4 data of the declared length.</exception>
    internal void Decompress()
    {
        var compressed = _body;
        var compressedLength = _bodyLength;
        _body = [];
        try
        {
            var length = Lz4Body.PlainLength(compressed.AsSpan(0, compressedLength));
            Charge(length);
            SetBodyLength(length);
            Lz4Body.Decompress(compressed.AsSpan(0, compressedLength), _body.AsSpan(0, _bodyLength));
        }
        finally
        {
            PooledArray.Return(compressed);
        }
    }

    internal void BeginTrace(TraceLog log, bool isAskedFor) =>
        Trace = log.Begin(Connection.RemoteEndPoint, ArrivedAt, Payload.TraceParent, isAskedFor);

    /// <summary>Dispatches the request, and calls <see cref="CqlConnection.Answered"/> when done, possibly synchronously.</summary>
    internal void Start(IRequestDispatcher dispatcher)
    {
        // This is the only place that stores a ValueTask: allocating a task and a closure would cost more than the request.
        // It is consumed exactly once: Finish takes its result after it has completed.
#pragma warning disable CA2012
        _answering = dispatcher.AnswerAsync(this);
        var awaiter = _answering.GetAwaiter();
#pragma warning restore CA2012
        if (awaiter.IsCompleted)
        {
            Finish();
        }
        else
        {
            awaiter.UnsafeOnCompleted(_continuation);
        }
    }

    /// <summary>Returns the request and its memory charge to the pool. The request must not be used afterwards.</summary>
    internal void Release()
    {
        _connection = null;
        _answering = default;
        Rewind();
        if (_body.Length > KeptBodyBytesMax)
        {
            PooledArray.Release(ref _body);
        }

        _pool.Return(this, _charged);
    }

    /// <summary>Resets everything except the frame, so that the request can be processed from the start.</summary>
    internal void Rewind()
    {
        Statement = null;
        Response.Clear();
        Rows.Clear();
        IsParsed = false;
        Kind = RequestKind.Other;
        Table = null;
        Parameters.Clear();
        Values.Clear();
        OwnValues.Clear();
        PartValues.Clear();
        Mutations.Clear();
        Statements.Clear();
        Payload = default;
        Warnings = [];
        Trace = null;
    }

    private const int KeptBodyBytesMax = 16 * 1024;

    /// <summary>Charges memory beyond the frame's size to the node's budget, until the request is answered.</summary>
    /// <exception cref="ClientErrorException">The budget is used up.</exception>
    internal void Charge(long bytes)
    {
        if (bytes > 0 && !_pool.Budget.TryTake(bytes))
        {
            throw new ClientErrorException(ErrorCode.Overloaded, RequestBudget.Refusal);
        }

        _charged += Math.Max(0, bytes);
    }

    /// <summary>Returns part of the charged memory to the budget.</summary>
    internal void Refund(long bytes)
    {
        _pool.Budget.Return(bytes);
        _charged -= bytes;
    }

    private void ChargeRows(long size, long nextSize)
    {
        // The growth beyond a normal response is charged twice, because the rows are later copied into the response.
        Charge(2 * (nextSize - Math.Max(size, Limits.CqlAnswerBytesAhead)));
        HeapRoom.Require(nextSize);
    }

    private void Finish()
    {
#pragma warning disable CA2012 // The task has completed: either Start checked that, or the awaiter called back.
        _answering.GetAwaiter().GetResult();
#pragma warning restore CA2012
        Connection.Answered(this);
    }

    private void SetBodyLength(int length)
    {
        if (_body.Length < length)
        {
            PooledArray.Return(_body);
            _body = PooledArray.Rent(length);
        }

        _bodyLength = length;
    }
}

/// <summary>Answers requests: writes exactly one frame into <see cref="ClientRequest.Response"/>, for every request and whatever happens.</summary>
internal interface IRequestDispatcher
{
    /// <summary>Never throws: an error is written as the response.</summary>
    ValueTask AnswerAsync(ClientRequest request);
}
