using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Transport;

/// <summary>A messenger together with fakes of its dependencies, which a test can adjust.</summary>
internal sealed class TestNode : IAddressBook, IEpochGate, IAsyncDisposable
{
    public TestNode(
        PipeNetwork network,
        FakeTimeProvider time,
        int number,
        TransportOptions? options = null,
        NodeId? id = null,
        FormatLevel? programLevel = null)
    {
        Id = id ?? IdOf(number);
        Address = AddressOf(number);
        Messenger = new Messenger(new MessengerParts
        {
            Self = Id,
            Address = Address,
            Network = network,
            Time = time,
            Random = new Random(number),
            Logger = NullLogger.Instance,
            Broken = Broken.Add,
            Options = options ?? new TransportOptions(),
            ProgramLevel = programLevel ?? FormatLevel.Newest,
            Timeline = () => Timeline,
        });
        for (var other = 1; other <= 3; other++)
        {
            Book[IdOf(other)] = AddressOf(other);
        }
    }

    public NodeId Id { get; }

    public IPEndPoint Address { get; }

    public Messenger Messenger { get; }

    public Dictionary<NodeId, IPEndPoint> Book { get; } = [];

    public Dictionary<NodeId, NodeInfo> Members { get; } = [];

    public NameResolver? Names { get; set; }

    public List<Exception> Broken { get; } = [];

    public FormatLevel FormatLevel { get; set; }

    public ClusterId ClusterId { get; set; } = new(new Guid(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1));

    public Timeline? Timeline { get; set; }

    public Epoch Current { get; set; } = new(1);

    /// <summary>Called when the node must catch up to an epoch. Does nothing by default.</summary>
    public Func<NodeId, Epoch, Task> CatchUp { get; set; } = (_, _) => Task.CompletedTask;

    public static NodeId IdOf(int number) => new(new Guid(number, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9));

    public static IPEndPoint AddressOf(int number) => new(new IPAddress([127, 0, 0, (byte)number]), 7000);

    public IPEndPoint? Find(NodeId node) => Book.GetValueOrDefault(node);

    public NodeInfo? MemberOf(NodeId node) => Members.GetValueOrDefault(node);

    public IPEndPoint? Resolve(MemberName name) => Names?.Resolve(name);

    public bool IsUnresolved(MemberName name) => Names?.IsUnresolved(name) == true;

    public ValueTask CatchUpAsync(NodeId from, Epoch target) => new(CatchUp(from, target));

    public Task StartAsync() => Messenger.StartAsync(this, this, CancellationToken.None);

    public void Handle(Verb verb, RequestAction action) => Messenger.Register(new ActionHandler(action), verb);

    public ValueTask DisposeAsync() => Messenger.DisposeAsync();

    public delegate void RequestAction(in Request request);

    private sealed class ActionHandler(RequestAction action) : IRequestHandler
    {
        public void Handle(in Request request) => action(request);
    }
}
