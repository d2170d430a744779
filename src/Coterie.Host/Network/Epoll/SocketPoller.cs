using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Coterie.Model.Threading;
using Microsoft.Win32.SafeHandles;
using static Coterie.Host.Network.Epoll.EpollNative;

namespace Coterie.Host.Network.Epoll;

/// <summary>An <see cref="EventLoop"/> that tells its sockets when they can read or write.</summary>
/// <remarks>The runtime's own poller hands each event to the thread pool, which costs more than answering a read.</remarks>
internal sealed class SocketPoller : IEventSource, IDisposable
{
    private const int EventsMax = 128;
    private const long StopId = 0;

    private readonly SafeFileHandle _epoll = new(Checked(Create(CloseOnExec)), ownsHandle: true);
    private readonly SafeFileHandle _stop = new(Checked(CreateEventFile(0, CloseOnExec)), ownsHandle: true);
    private readonly ConcurrentDictionary<long, PolledSocket> _sockets = [];
    private readonly byte[] _events = new byte[EventsMax * EventBytes];
    private long _lastId;
    private int _disposed;

    public SocketPoller()
    {
        Watch(_stop, StopId, In);
        new EventLoop(this, "network").Start();
    }

    /// <summary>Watches a socket until it is closed. Returns an id that, unlike a file descriptor, is never used again.</summary>
    public long Register(PolledSocket socket, SafeHandle handle)
    {
        var id = Interlocked.Increment(ref _lastId);
        _sockets[id] = socket;
        try
        {
            Watch(handle, id, In | Out | ReadHangUp | EdgeTriggered);
            return id;
        }
        catch
        {
            Forget(id);
            throw;
        }
    }

    public void Forget(long id) => _sockets.TryRemove(id, out _);

    /// <summary>Ends the loop, and closes the sockets that are left.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _ = Signal(_stop, 1);
        }
    }

    bool IEventSource.Poll(bool mayBlock)
    {
        var count = Wait(_epoll, _events, EventsMax, mayBlock ? -1 : 0);
        count = count < 0 && Marshal.GetLastPInvokeError() == Interrupted ? 0 : Checked(count);
        for (var i = 0; i < count; i++)
        {
            var one = _events.AsSpan(i * EventBytes, EventBytes);
            var (flags, id) = (MemoryMarshal.Read<uint>(one), MemoryMarshal.Read<long>(one[^sizeof(long)..]));
            if (id == StopId)
            {
                Close();
                return false;
            }

            if (_sockets.TryGetValue(id, out var socket))
            {
                socket.OnReady(canRead: (flags & In) != 0, canWrite: (flags & Out) != 0, hasEnded: (flags & (Error | HangUp | ReadHangUp)) != 0);
            }
        }

        return true;
    }

    private void Watch(SafeHandle file, long id, uint flags)
    {
        Span<byte> one = stackalloc byte[EventBytes];
        MemoryMarshal.Write(one, flags);
        MemoryMarshal.Write(one[^sizeof(long)..], id);
        Checked(Control(_epoll, Add, file, one));
    }

    private void Close()
    {
        _epoll.Dispose();
        _stop.Dispose();
        foreach (var (_, socket) in _sockets)
        {
            socket.Dispose();
        }
    }
}
