using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Simulator.Kernel;

/// <summary>A simulated TCP connection: one ordered byte stream in each direction.</summary>
#pragma warning disable CA1001 // Each side is disposed of by the process that holds it.
internal sealed class SimulatedConnection
#pragma warning restore CA1001
{
    private readonly SimulatedNetwork _network;
    private readonly Side _client;
    private readonly Side _server;
    private readonly Direction _toServer;
    private readonly Direction _toClient;

    public SimulatedConnection(SimulatedNetwork network, SimulatedProcess client, IPEndPoint clientEndPoint, SimulatedProcess server, IPEndPoint serverEndPoint)
    {
        _network = network;
        _client = new Side(this, client, clientEndPoint, serverEndPoint);
        _server = new Side(this, server, serverEndPoint, clientEndPoint);
        var tampering = network.Tampering(serverEndPoint);
        _toServer = new Direction(this, _client, _server, tampering is null ? null : tampering.ToServer);
        _toClient = new Direction(this, _server, _client, tampering is null ? null : tampering.ToClient);
    }

    public INetworkConnection ClientSide => _client;

    public INetworkConnection ServerSide => _server;

    public bool Joins(IPAddress one, IPAddress other)
    {
        var (client, server) = (_client.LocalEndPoint.Address, _server.LocalEndPoint.Address);
        return (client.Equals(one) && server.Equals(other)) || (client.Equals(other) && server.Equals(one));
    }

    public bool Belongs(SimulatedProcess process) => ReferenceEquals(_client.Process, process) || ReferenceEquals(_server.Process, process);

    /// <summary>Resets both sides at once. Bytes in flight are lost.</summary>
    public void Reset()
    {
        _client.Break("The connection was reset.");
        _server.Break("The connection was reset.");
        _network.Forget(this);
    }

    /// <summary>Resets the side at this address without notifying the other side.</summary>
    public void ForgottenBy(IPAddress address)
    {
        (_client.LocalEndPoint.Address.Equals(address) ? _client : _server).Break("The connection was reset.");
        _network.Forget(this);
    }

    /// <summary>Handles the death of one side's process. The peer sees a reset a moment later, unless the death was silent.</summary>
    public void Died(SimulatedProcess process, bool silent)
    {
        if (!silent)
        {
            var (gone, survivor) = ReferenceEquals(_client.Process, process) ? (_client, _server) : (_server, _client);
            _network.Signal(gone.LocalEndPoint.Address, survivor.LocalEndPoint.Address, () => survivor.Break("The peer is gone."));
        }

        _network.Forget(this);
    }

    public void Retransmit()
    {
        _toServer.Pump();
        _toClient.Pump();
    }

    private void Aborted(Side by)
    {
        var other = ReferenceEquals(by, _client) ? _server : _client;
        by.Break("The connection was aborted.");
        _network.Signal(by.LocalEndPoint.Address, other.LocalEndPoint.Address, () => other.Break("The connection was reset by the peer."));
        _network.Forget(this);
    }

    /// <summary>One process's end of the connection.</summary>
    private sealed class Side : INetworkConnection
    {
        private readonly SimulatedConnection _connection;
        private readonly Pipe _inbound = new(new PipeOptions(
            readerScheduler: PipeScheduler.Inline,
            writerScheduler: PipeScheduler.Inline,
            pauseWriterThreshold: 0,
            useSynchronizationContext: true));

        public Side(SimulatedConnection connection, SimulatedProcess process, IPEndPoint local, IPEndPoint remote)
        {
            _connection = connection;
            Process = process;
            LocalEndPoint = local;
            RemoteEndPoint = remote;
            Outbound = new SimulatedPipeWriter();
        }

        public SimulatedProcess Process { get; }

        public IPEndPoint LocalEndPoint { get; }

        public IPEndPoint RemoteEndPoint { get; }

        public bool IsBroken { get; private set; }

        public SimulatedPipeWriter Outbound { get; }

        public PipeReader Input => _inbound.Reader;

        public PipeWriter Output => Outbound;

        public void Abort() => _connection.Aborted(this);

        public ValueTask DisposeAsync()
        {
            Outbound.Complete();
            _inbound.Reader.Complete();
            return ValueTask.CompletedTask;
        }

        public void Receive(ReadOnlySpan<byte> bytes)
        {
            if (IsBroken || !Process.IsAlive)
            {
                return;
            }

            _inbound.Writer.Write(bytes);
            // The flush completes at once, because the pipe has no backpressure threshold.
            _ = _inbound.Writer.FlushAsync().AsTask();
        }

        public void ReceiveEnd()
        {
            if (!IsBroken && Process.IsAlive)
            {
                _inbound.Writer.Complete();
            }
        }

        public void Break(string why)
        {
            if (!IsBroken)
            {
                IsBroken = true;
                Outbound.Break(why);
                _inbound.Writer.Complete(new IOException(why));
            }
        }
    }

    /// <summary>Carries bytes one way. They wait while the link is cut.</summary>
    /// <remarks>One chunk at a time gets a random delay, and then all take equally long for the distance. That preserves order.</remarks>
    private sealed class Direction
    {
        private readonly SimulatedConnection _connection;
        private readonly Side _from;
        private readonly Side _to;
        private readonly Func<byte[], byte[]>? _tamper;
        private bool _underWay;

        public Direction(SimulatedConnection connection, Side from, Side to, Func<byte[], byte[]>? tamper)
        {
            _tamper = tamper;
            _connection = connection;
            _from = from;
            _to = to;
            _from.Outbound.Flushed = Pump;
        }

        /// <summary>Sends the next chunk, unless one is in flight or the link is cut.</summary>
        public void Pump()
        {
            var network = _connection._network;
            if (_underWay || _from.IsBroken || _to.IsBroken)
            {
                return;
            }

            if (network.IsCut(_from.LocalEndPoint.Address, _to.LocalEndPoint.Address))
            {
                network.HeldBack += _from.Outbound.Available > 0 ? 1 : 0;
                return;
            }

            if (_from.Outbound.Available == 0)
            {
                if (_from.Outbound.IsCompleted)
                {
                    _underWay = true;
                    network.After(DrawDelay() + Distance, _to.ReceiveEnd);
                }

                return;
            }

            _underWay = true;
            var (bytes, sending) = network.DrawChunk(_from.LocalEndPoint.Address, _to.LocalEndPoint.Address, _from.Outbound.Available);
            var chunk = _from.Outbound.Take(bytes);
            network.After(sending + DrawDelay(), () => Deliver(chunk));
        }

        private TimeSpan Distance => _connection._network.DistanceBetween(_from.LocalEndPoint.Address, _to.LocalEndPoint.Address);

        private TimeSpan DrawDelay() => _connection._network.DrawDelay(_from.LocalEndPoint.Address, _to.LocalEndPoint.Address);

        private void Deliver(byte[] chunk)
        {
            _underWay = false;
            if (_connection._network.DrawReset())
            {
                _connection.Reset();
                return;
            }

            if (Distance is { Ticks: > 0 } distance)
            {
                _connection._network.After(distance, () => Arrive(chunk));
            }
            else
            {
                Arrive(chunk);
            }

            Pump();
        }

        private void Arrive(byte[] chunk)
        {
            var network = _connection._network;
            network.Simulation.Trace(chunk);
            network.BytesBetweenSites += network.AreApart(_from.LocalEndPoint.Address, _to.LocalEndPoint.Address) ? chunk.Length : 0;
            _to.Receive(_tamper is null ? chunk : _tamper(chunk));
        }
    }
}
