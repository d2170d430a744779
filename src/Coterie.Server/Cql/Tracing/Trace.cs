using System.Net;
using Coterie.Coordinator;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Server.Cql.Tracing;

/// <summary>
/// What happened in one request, for its client or for the operator. Made of the vote, which the coordinator keeps for such a request, and of when its parts began. Belongs to the
/// request until it ends; from then on nothing changes in it.
/// </summary>
public sealed class Trace(Guid id, NodeId coordinator, IPEndPoint client, long arrivedAt, TimeProvider time, Action<Trace> ended)
{
    private readonly List<TraceStep> _steps = [];
    private TimeSpan _executedAt;
    private bool _hasEnded;

    /// <summary>Its client wants to know: it is told the id, and <c>system_traces</c> has it.</summary>
    public required bool IsAskedFor { get; init; }

    /// <summary>The span of the client that the request belongs to, as W3C's <c>traceparent</c> has it; null: it said nothing of it.</summary>
    public string? Parent { get; init; }

    public Guid Id { get; } = id;

    public NodeId Coordinator { get; } = coordinator;

    public IPEndPoint Client { get; } = client;

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow() - time.GetElapsedTime(arrivedAt);

    /// <summary>What kind of request it was, as Cassandra calls it.</summary>
    public string Request { get; private set; } = "";

    /// <summary>What it was about.</summary>
    public TraceSubject Subject { get; private set; } = TraceSubject.Unknown;

    /// <summary>What went wrong; null: nothing.</summary>
    public string? Error { get; private set; }

    public IReadOnlyDictionary<string, string> Parameters { get; private set; } = new SortedDictionary<string, string>();

    public TimeSpan Duration { get; private set; }

    /// <summary>In the order of their times.</summary>
    public IReadOnlyList<TraceStep> Steps => _steps;

    /// <summary>The statement is known, and is executed from now on.</summary>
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

    /// <summary>Who was asked, who has answered and when, and who was found to lack something.</summary>
    internal void Note(Vote vote, ClusterMetadata? metadata)
    {
        var now = Elapsed;
        var wasSent = vote.Replicas.Any(static replica => replica.Asked);
        Add(_executedAt, $"{vote.Required} of {vote.Replicas.Count} replicas must answer");
        foreach (var replica in vote.Replicas)
        {
            var name = metadata is not null && metadata.Nodes.TryGetValue(replica.Node, out var node) ? node.PeerAddress.ToString() : replica.Node.ToString();
            if (replica.Asked)
            {
                Add(_executedAt, replica.Role switch
                {
                    Vote.WriteRole => $"Sending the write to {name}",
                    Vote.DataRole => $"Asking {name} for the rows",
                    _ => $"Asking {name} for a digest of the rows",
                });
            }
            else if (replica.Role == Vote.WriteRole && wasSent)
            {
                Add(_executedAt, $"{name} is down: a hint is kept for it");
            }

            if (replica.AnsweredAfter is { } after)
            {
                _steps.Add(new TraceStep(_executedAt + after, replica.Node, replica.Role == Vote.WriteRole ? "The write is acknowledged" : "The read is answered") { AskedAt = _executedAt });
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

    /// <summary>The answer is written. Before it is sent, so that who has it finds the trace.</summary>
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

/// <param name="Elapsed">Since the request had arrived.</param>
/// <param name="Node">Where it happened.</param>
public readonly record struct TraceStep(TimeSpan Elapsed, NodeId Node, string Activity)
{
    /// <summary>When the coordinator asked for what ends with this step; null: it is a moment.</summary>
    public TimeSpan? AskedAt { get; init; }
}
