using System.Net;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Simulator.Kernel;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Simulator.Tests.Transport;

/// <summary>A simulated node with only a transport and a failure detector. It echoes the body of each read request.</summary>
internal sealed class TransportNode : IMetadataView, IEpochGate, IRequestHandler
{
    public const int Nodes = 3;

    private readonly NameResolver _names;

    public TransportNode(Simulator.Kernel.Simulation simulation, SimulatedProcess process, int number)
    {
        _names = new NameResolver(static _ => Task.FromResult<IPEndPoint?>(null), process.Time);
        Id = IdOf(number);
        Current = Metadata();
        Messenger = new Messenger(new MessengerParts
        {
            Self = Id,
            Address = AddressOf(number),
            Network = process.Network,
            Time = process.Time,
            Random = simulation.RandomStream($"{process.Name} messenger"),
            Logger = NullLogger.Instance,
            Broken = exception => throw exception,
        });
        Liveness = new LivenessMonitor(new LivenessParts
        {
            Self = Id,
            Messenger = Messenger,
            Links = Messenger,
            Metadata = this,
            Clock = new HybridClock(process.Time, 0),
            Time = new ClusterClock(process.Time, TimeSpan.FromMilliseconds(500), skewMax: null),
            Logger = NullLogger.Instance,
        });
        Messenger.Register(Liveness, Verb.Heartbeat);
        Messenger.Register(this, Verb.Read);
    }

    public event Action<ClusterMetadata, ClusterMetadata>? Changed
    {
        add { }
        remove { }
    }

    public NodeId Id { get; }

    public Messenger Messenger { get; }

    public LivenessMonitor Liveness { get; }

    public ClusterMetadata Current { get; }

    Epoch IEpochGate.Current => new(1);

    public static NodeId IdOf(int number) => new(new Guid(number, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9));

    public static IPEndPoint AddressOf(int number) => new(new IPAddress([10, 0, 0, (byte)number]), 7000);

    public async Task StartAsync()
    {
        await Messenger.StartAsync(this, new MetadataAddressBook(this, _names), CancellationToken.None);
        Liveness.Start();
    }

    public ValueTask CatchUpAsync(NodeId from, Epoch target) => ValueTask.CompletedTask;

    public void Handle(in Request request) => request.Reply.Send(ReplyStatus.Ok, request.Body);

    private static ClusterMetadata Metadata()
    {
        var nodes = ClusterMetadata.Empty.Nodes;
        for (var number = 1; number <= Nodes; number++)
        {
            var info = new NodeInfo(IdOf(number), AddressOf(number), AddressOf(number), AddressOf(number), "dc1", "r1", []);
            nodes = nodes.Add(info.Id, info);
        }

        return ClusterMetadata.Empty with { Epoch = new Epoch(1), ClusterId = new ClusterId(new Guid(7, 7, 7, 1, 2, 3, 4, 5, 6, 7, 8)), Nodes = nodes };
    }
}
