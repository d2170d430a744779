using System.Diagnostics;
using Coterie.Clients.Connections;
using Coterie.Clients.Cql;
using Coterie.Clients.Nodes;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Time;
using Coterie.Protocol;

namespace Coterie.Clients.Requests;

/// <summary>One request through all its attempts: where each goes, and whether another may follow. All attempts have one timestamp.</summary>
internal sealed class Execution
{
    private const int ReprepareMax = 16;

    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(800));
    private static readonly TimeSpan SchemaWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>A node recognizes an increment's id for five minutes.</summary>
    private static readonly TimeSpan IdLifetime = TimeSpan.FromMinutes(4);

    private readonly RequestRunner _runner;
    private readonly RequestOptions _options;
    private readonly byte[]? _pagingState;
    private readonly long _timestamp;
    private readonly long _deadline;
    private History? _history;
    private Step _step;

    public Execution(RequestRunner runner, Request request, RequestOptions options, byte[]? pagingState)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.PageSize ?? 1, nameof(options.PageSize));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.Replicas ?? 1, nameof(options.Replicas));
        ArgumentOutOfRangeException.ThrowIfNegative(options.MaxStaleness?.Ticks ?? 0, nameof(options.MaxStaleness));
        if (options.Timeout <= TimeSpan.Zero && options.Timeout != Timeout.InfiniteTimeSpan)
        {
            throw new ArgumentOutOfRangeException(nameof(options), options.Timeout, "The timeout must be positive.");
        }

        if (request.Shape.Operation == "USE")
        {
            throw new InvalidRequestException("USE would affect only one connection; set Keyspace in the options or in the connection string");
        }

        (_runner, Request, _options, _pagingState) = (runner, request, options, pagingState);
        var timeout = options.Timeout ?? Topology.Options.Timeout;
        Began = Time.GetTimestamp();
        _deadline = Began + (long)((timeout == Timeout.InfiniteTimeSpan || timeout > TimeoutMax ? TimeoutMax : timeout).TotalSeconds * Time.TimestampFrequency);
        _timestamp = request.IsRead ? 0 : options.Timestamp ?? Topology.Environment.Timestamps.Next(Time.Microseconds());
    }

    private enum Step : byte
    {
        Choose,

        /// <summary>The node did not know a statement's id.</summary>
        PrepareAgain,

        /// <summary>The node's connection has the default keyspace, and all parts are prepared.</summary>
        Prepared,
        Sent,
    }

    public Request Request { get; }

    public Topology Topology => _runner.Topology;

    /// <summary>The node of the current attempt.</summary>
    public ClusterNode? Node { get; private set; }

    public long Began { get; }

    public Consistency Level => _options.Consistency ?? Topology.Options.Consistency;

    /// <summary>Whether an attempt has ended with an unknown outcome.</summary>
    public bool MayBeApplied { get; private set; }

    public TimeSpan TimeLeft => Time.GetElapsedTime(Math.Min(Time.GetTimestamp(), _deadline), _deadline);

    private TimeProvider Time => Topology.Environment.Time;

    private History Past => _history ??= new History();

    private Connection Connection => Node?.Connection ?? throw new NotSentException("The connection was lost");

    /// <summary>Sends an attempt. Returns false if <see cref="PrepareAsync"/> must run first.</summary>
    public bool TrySend(Activity? activity, CancellationToken cancellationToken, out ValueTask<Response> response)
    {
        response = default;
        var (sendsText, isPrepared) = (Request.SendsText, _step == Step.Prepared);
        if (_step == Step.PrepareAgain || (!isPrepared && (sendsText || !Topology.IsKnown)))
        {
            return false;
        }

        using var scratch = new ScratchFrame();
        var token = Write(scratch.Frame, activity);

        // Stay on a node that has just been given the keyspace, or the statement that it lacked.
        if (!isPrepared || !(sendsText || _history is { Reprepared: > 0 }))
        {
            var keyspace = Request.Shape.Tables is [var table, ..] ? table.Keyspace ?? Topology.Keyspace : null;
            Node = Topology.Choose(keyspace, token, _history?.Tried, prefersFirst: Request.IsConditional) ?? (isPrepared ? Node : null);
            if (Node is null)
            {
                return false;
            }
        }

        response = Connection.SendAsync(scratch.Frame, _deadline, cancellationToken);
        _step = Step.Sent;
        return true;
    }

    /// <summary>Connects if no node is connected, chooses a node, and prepares on it the parts that need it.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var isAgain = _step == Step.PrepareAgain;
        if (!isAgain && (Node = AnyNode()) is null)
        {
            if (await Topology.DiscoverAsync().WaitAsync(TimeLeft, Time, cancellationToken) is { } problem)
            {
                throw problem is InvalidRequestException
                    ? new InvalidRequestException(problem.Message, problem.InnerException)
                    : new NotSentException(problem.Message, problem);
            }

            Node = AnyNode();
        }

        var connection = Connection;
        if (await Node!.UseKeyspaceAsync(connection, _deadline, cancellationToken) is { } missing)
        {
            Past.KeyspaceProblem = missing.Message;
        }

        var parts = Request.Parts.Where((part, index) => Request.IsToBePrepared(index) && (isAgain || part.Prepared is null));
        foreach (var part in parts.Distinct().ToList())
        {
            using var response = await connection.SendAsync(frame => RequestFrames.WritePrepare(frame, part.Text), _deadline, cancellationToken);
            part.Prepared = response.ToResult() is { PreparedId: not null } result ? result : throw new MalformedDataException("The server did not prepare the statement");
        }

        _step = Step.Prepared;
    }

    /// <summary>Returns when the next attempt may start, or throws the request's final error.</summary>
    public async Task RecoverAsync(Exception error, CancellationToken cancellationToken)
    {
        var (wasSent, code) = (_step == Step.Sent, (ErrorCode?)(error as CqlErrorException)?.Code);
        _step = Step.Choose;
        if (wasSent && code == ErrorCode.Unprepared && Past.Reprepared++ < ReprepareMax)
        {
            _step = Step.PrepareAgain;
            return;
        }

        if (code == ErrorCode.Overloaded && error.Message == PayloadRequest.NoRoomForId && Past.Id is not null && !MayBeApplied)
        {
            _runner.HotRows.Add(Request.Shape.Tables[0], Past.Token);
            Past.Id = null;
            return;
        }

        if (code is ErrorCode.Protocol or ErrorCode.BadCredentials or ErrorCode.FunctionFailure or (>= ErrorCode.Syntax and <= ErrorCode.AlreadyExists))
        {
            var isUnqualified = Request.Shape.Tables.Exists(static table => table.Keyspace is null)
                || error.Message.StartsWith("No keyspace has been specified", StringComparison.Ordinal);
            var advice = code == ErrorCode.Syntax && error.Message.Contains("unexpected '?'", StringComparison.Ordinal)
                ? $". Each interpolated value becomes a '?'. Use {nameof(CqlName)} for a name, and {nameof(CqlStatement)} for a part"
                : "";
            throw new InvalidRequestException(isUnqualified && Past.KeyspaceProblem is { } cause ? cause : error.Message + advice, error);
        }

        if (error is MalformedDataException)
        {
            Node?.Connection?.Break(error);
        }

        MayBeApplied |= wasSent && !Request.IsRead && !IsRefusal(code);
        if (Node is { } failed)
        {
            Past.Tried.Add(failed);
        }

        if (code is ErrorCode.Bootstrapping or ErrorCode.Unavailable)
        {
            await AvoidNodeAsync(cancellationToken);
        }

        if (++Past.Attempts >= Topology.Options.MaxAttempts || !await PauseAsync(code, cancellationToken) || (MayBeApplied && !await IsSafeAsync(cancellationToken)))
        {
            if (code == ErrorCode.WriteFailure && Level == Topology.Options.Consistency && _options.Replicas is null)
            {
                Topology.Environment.Usage.LastFailedWrite = new(Time.GetTimestamp(), error.Message);
            }

            var what = $"{error.Message} ({(Node is null ? "" : $"{Node.Address}, ")}attempt {Past.Attempts})";
            throw MayBeApplied ? new UnknownOutcomeException($"The outcome is unknown: {what}", error) : new NotAppliedException($"Nothing was applied: {what}", error);
        }

        Topology.Log.Retrying(Node?.Address, error.Message);
        Telemetry.Retries.Add(1);
    }

    /// <summary>Waits until Cassandra's connected nodes have one schema. A Coterie node fetches a change itself when it meets an unknown name.</summary>
    public async Task AwaitSchemaAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeLeft < SchemaWaitMax ? TimeLeft : SchemaWaitMax, Time);
            while (!Topology.IsCoterie && !cancellationToken.IsCancellationRequested
                && (await Connection.ReadNodesAsync(Node!.Address, timeout.Token))
                    .Where(row => Topology.Nodes.Any(node => node.Connection is not null && node.HostId == row.Row.HostId))
                    .DistinctBy(static row => row.Row.SchemaVersion).Count() > 1)
            {
                await Task.Delay(Backoff.First, Time, timeout.Token);
            }
        }
        catch (Exception e) when (IsLookupFailure(e))
        {
            // The change itself has succeeded.
        }
    }

    private static bool IsLookupFailure(Exception e) =>
        e is IOException or CqlErrorException or MalformedDataException or ConversionException or OperationCanceledException;

    private ClusterNode? AnyNode() => Topology.Choose(null, null, _history?.Tried) ?? Topology.Choose(null, null, null);

    /// <summary>Writes the frame, and returns its token. An increment of one partition gets an id, unless that partition has no room for it.</summary>
    private long? Write(FrameWriter frame, Activity? activity)
    {
        if (_options.Replicas is not null && !Topology.IsCoterie)
        {
            throw new InvalidRequestException("Only Coterie can wait for a number of replicas; use a consistency level");
        }

        var parameters = new RequestParameters((ConsistencyLevel)Level)
        {
            SerialLevel = (ConsistencyLevel?)_options.SerialConsistency,
            PageSize = Request.IsRead ? _options.PageSize ?? Topology.Options.PageSize : 0,
            PagingState = _pagingState is null ? default(ReadOnlyMemory<byte>?) : _pagingState,
            Timestamp = Request.IsRead ? null : _timestamp,
            Payload = !Topology.IsCoterie ? default
                : new(_options.Replicas ?? 0, _options.ReportReplicas)
                {
                    Id = _history?.Id,
                    MaxStaleness = _options.MaxStaleness,
                    TraceParent = activity is { Recorded: true } ? activity.Id : null,

                    // The node would take an earlier timestamp that the caller chose for a slow clock.
                    HasAnyTimestamp = _options.Timestamp is { } chosen && chosen < Time.Microseconds(),
                },
        };
        var token = Request.Write(frame, parameters);
        if (Request.IsIncrement && _history?.Id is null && !MayBeApplied && Topology.IsCoterie && _options.SafeToRepeat != false
            && Request.IsOfOnePartition(token) && !_runner.HotRows.Has(Request.Shape.Tables[0], token))
        {
            (Past.Id, Past.Token) = (Topology.Environment.NewId(), token);
            frame.Clear();
            Request.Write(frame, parameters with { Payload = parameters.Payload with { Id = Past.Id } });
        }

        return token;
    }

    /// <summary>Whether the error promises that nothing was applied. Overloaded does not: other replicas may have taken the write.</summary>
    /// <remarks>Cassandra may answer Unavailable after it has written other partitions, or has accepted a Paxos proposal.</remarks>
    private bool IsRefusal(ErrorCode? code) => code is ErrorCode.Bootstrapping or ErrorCode.Unprepared
        || (code == ErrorCode.Unavailable && (Topology.IsCoterie || (!Request.IsConditional && Request.IsOfOnePartition(null))));

    /// <summary>Turns to other nodes, because this one may be sick or cut off. A new client may have to connect to one first.</summary>
    private async Task AvoidNodeAsync(CancellationToken cancellationToken)
    {
        Node?.Avoid();
        try
        {
            if (Topology.Choose(null, null, Past.Tried) is null)
            {
                await Topology.ConnectAnotherAsync().WaitAsync(TimeLeft / 2, Time, cancellationToken);
            }
        }
        catch (TimeoutException)
        {
            // The rest of the time is for the nodes that are connected.
        }
    }

    /// <summary>Backs off if the cluster is overloaded, or if all nodes have been tried. Returns false if the time is up.</summary>
    private async Task<bool> PauseAsync(ErrorCode? code, CancellationToken cancellationToken)
    {
        var isRoundOver = Topology.Choose(null, null, Past.Tried) is null;
        var pause = isRoundOver || code == ErrorCode.Overloaded
            ? Backoff.After(Past.Pauses++) * (1 + Topology.Environment.Random.NextDouble())
            : TimeSpan.Zero;
        if (pause >= TimeLeft)
        {
            return false;
        }

        if (isRoundOver)
        {
            Past.Tried.Clear();
        }

        await Task.Delay(pause, Time, cancellationToken);
        return true;
    }

    private async Task<bool> IsSafeAsync(CancellationToken cancellationToken)
    {
        var shapes = Request.Parts.Select(static part => part.Shape).Distinct().ToList();
        if (_options.SafeToRepeat is not null || !shapes.TrueForAll(RepeatRules.Allows))
        {
            return _options.SafeToRepeat == true;
        }

        var hasId = Past.Id is not null && Time.GetElapsedTime(Began) < IdLifetime;
        foreach (var (shape, (keyspace, name)) in shapes.SelectMany(static shape => shape.Tables.Distinct().Select(table => (shape, table))))
        {
            var key = (keyspace ?? Topology.Keyspace ?? "", name);
            if ((Past.Tables.GetValueOrDefault(key) ?? await LookUpAsync(key, cancellationToken)) is not { } table
                || !RepeatRules.Allows(shape, Past.Tables[key] = table, Topology.IsCoterie, hasId))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks one node after another for a table's facts. Returns null if the table is gone, or if no node answers in time.</summary>
    private async Task<TableFacts?> LookUpAsync((string Keyspace, string Name) table, CancellationToken cancellationToken)
    {
        var asked = new List<ClusterNode>(Past.Tried);
        for (var tries = 0; tries < Topology.Options.MaxAttempts && TimeLeft > TimeSpan.Zero; tries++)
        {
            using var timeout = new CancellationTokenSource(TimeLeft, Time);
            using var link = cancellationToken.Register(timeout.Cancel);
            try
            {
                if ((Topology.Choose(null, null, asked) ?? Topology.Choose(null, null, null)) is { Connection: { } connection } node)
                {
                    asked.Add(node);
                    var facts = await RepeatRules.ReadAsync(connection, table.Keyspace, table.Name, timeout.Token);
                    if (facts is not null || Topology.Choose(null, null, asked) is null)
                    {
                        return facts;
                    }

                    // A node that is cut off may not know the table.
                    continue;
                }

                await Topology.DiscoverAsync().WaitAsync(timeout.Token);
                await Task.Delay(Backoff.After(tries), Time, timeout.Token);
            }
            catch (Exception e) when (IsLookupFailure(e))
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        return null;
    }

    /// <summary>What only retries and increments need. Other requests do not allocate it.</summary>
    private sealed class History
    {
        public List<ClusterNode> Tried => field ??= [];

        public Dictionary<(string, string), TableFacts> Tables => field ??= [];

        public int Attempts { get; set; }

        public int Pauses { get; set; }

        public int Reprepared { get; set; }

        public Guid? Id { get; set; }

        public long? Token { get; set; }

        public string? KeyspaceProblem { get; set; }
    }
}
