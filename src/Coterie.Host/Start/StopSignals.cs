using System.Runtime.InteropServices;
using Coterie.Model.Threading;

namespace Coterie.Host.Start;

/// <summary>Turns the first Ctrl-C or SIGTERM into a stop request. A second one terminates the process immediately.</summary>
public sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;
    private readonly TrackedLock _gate = new();
    private bool _disposed;
    private int _signals;

    public StopSignals() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle),
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, Handle),
    ];

    public CancellationToken Token => _stop.Token;

    /// <summary>
    /// Requests a stop when standard input closes. The parent process holds the other end, and the system closes it even if the parent is
    /// killed.
    /// </summary>
    public void RequestWhenInputEnds()
    {
        // Use a dedicated thread, because the read blocks for the life of the process.
        new Thread(() =>
        {
            var input = Console.OpenStandardInput();
            var ignored = new byte[256];
            while (input.Read(ignored) > 0)
            {
            }

            Request();
        })
        { IsBackground = true, Name = "parent" }.Start();
    }

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }

        using (_gate.Enter())
        {
            _disposed = true;
            _stop.Dispose();
        }
    }

    private void Request()
    {
        using (_gate.Enter())
        {
            if (!_disposed)
            {
                _stop.Cancel();
            }
        }
    }

    private void Handle(PosixSignalContext context)
    {
        // A signal to a whole process group can reach a node after its parent has asked it to stop. It is still the first.
        if (Interlocked.Increment(ref _signals) == 1)
        {
            context.Cancel = true;
            Request();
        }
    }
}
