using System.Net;
using Coterie.Coordinator;
using Coterie.Model.Metadata;

namespace Coterie.Server.Cql.Tracing;

/// <summary>
/// The timeline of one request, for its client or the operator. It is built from the replica report and the start times of the request's
/// phases. The request owns it until it ends; after that it is immutable.
/// </summary>
public sealed class Trace(Guid id, NodeId coordinator, IPEndPoint client, long arrivedAt, TimeProvider time, Action<Trace> ended)
{
    private readonly List<TraceStep> _steps = [];
    private TimeSpan _executedAt;
    private bool _hasEnded;

    /// <summary>Whether the client requested the trace. If so, it gets the id and <c>system_traces</c> has the trace.</summary>
    public required bool IsAskedFor { get; init; }

    /// <summary>The client's parent span, as a W3C <c>traceparent</c> value. Null if the client sent none.</summary>
    public string? Parent { get; init; }

    public Guid Id { get; } = id;

    public NodeId Coordinator { get; } = coordinator;

    public IPEndPoint Client { get; } = client;

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow() - time.GetElapsedTime(arrivedAt);

    /// <summary>The kind of request, in Cassandra's wording.</summary>
    public string Request { get; private set; } = "";

    /// <summary>The request's operation, keyspace and table.</summary>
    public TraceSubject Subject { get; private set; } = TraceSubject.Unknown;

    /// <summary>The error, or null if the request succeeded.</summary>
    public string? Error { get; private set; }

    public IReadOnlyDictionary<string, string> Parameters { get; private set; } = new SortedDictionary<string, string>();

    public TimeSpan Duration { get; private set; }

    /// <summary>The steps, in chronological order once the trace has ended.</summary>
    public IReadOnlyList<TraceStep> Steps => _steps;

    /// <summary>Records that the statement is known and its execution starts.</summary>
    internal void Execute(string request, string activity, in TraceSubject subject, IReadOnlyDictionary<string, string> parameters)
    {
        Request = request;
        Subject = subject;
        Parameters = parameters;
        Note(activity);
        _executedAt = Elapsed;
    }

    internal void Note(string activity) => _steps.Add(new TraceStep(Elapsed, Coordinator, activity));

    internal void Fail(string error)
    {
        Error = error;
        Note($"It ends with an error: {error}");
    }

    /// <summary>Adds steps from the replica report: which replicas were contacted, when they replied, and which were stale.</summary>
    internal void Note(ReplicaReport report, ClusterMetadata? metadata)
    {
        var now = Elapsed;
        var wasSent = report.Replicas.Any(static replica => replica.Asked);
        Add(_executedAt, $"{report.Required} of {report.Replicas.Count} replicas must answer");
        foreach (var replica in report.Replicas)
        {
            var name = metadata is not null && metadata.Nodes.TryGetValue(replica.Node, out var node) ? node.PeerAddress.ToString() : replica.Node.ToString();
            if (replica.Asked)
            {
                Add(_executedAt, replica.Role switch
                {
                    ReplicaReport.WriteRole => $"Sending the write to {name}",
                    ReplicaReport.DataRole => $"Asking {name} for the rows",
                    _ => $"Asking {name} for a digest of the rows",
                });
            }
            else if (replica.Role == ReplicaReport.WriteRole && wasSent)
            {
                Add(_executedAt, $"{name} is down: a hint is kept for it");
            }

            if (replica.AnsweredAfter is { } after)
            {
                _steps.Add(new TraceStep(_executedAt + after, replica.Node, replica.Role == ReplicaReport.WriteRole ? "The write is acknowledged" : "The read is answered") { AskedAt = _executedAt });
            }
            else if (replica.Asked)
            {
                Add(now, $"{name} has not answered yet");
            }

            if (replica.Stale)
            {
                Add(now, $"The digests differed: {name} lacked what another replica has{(replica.Repaired ? ", and is sent it" : "")}");
            }
        }

        void Add(TimeSpan elapsed, string activity) => _steps.Add(new TraceStep(elapsed, Coordinator, activity));
    }

    /// <summary>Ends the trace. Called before the response is sent, so that a client with the response can find the trace.</summary>
    internal void End()
    {
        if (_hasEnded)
        {
            return;
        }

        _hasEnded = true;
        Duration = Elapsed;
        var inOrder = _steps.OrderBy(static step => step.Elapsed).ToList();
        _steps.Clear();
        _steps.AddRange(inOrder);
        ended(this);
    }

    private TimeSpan Elapsed => time.GetElapsedTime(arrivedAt);
}

/// <param name="Elapsed">The time since the request arrived.</param>
/// <param name="Node">The node on which the step happened.</param>
public readonly record struct TraceStep(TimeSpan Elapsed, NodeId Node, string Activity)
{
    /// <summary>When the coordinator sent the request that this step completes. Null if the step is an instant.</summary>
    public TimeSpan? AskedAt { get; init; }
}
