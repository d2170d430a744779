using Coterie.Protocol;

namespace Coterie.Clients.Connections;

/// <summary>Lends out one of the thread's frame writers. Uses may nest.</summary>
internal readonly ref struct ScratchFrame() : IDisposable
{
    [ThreadStatic]
    private static Stack<FrameWriter>? _idle;

    public FrameWriter Frame { get; } = (_idle ??= []).TryPop(out var frame) ? frame : new FrameWriter();

    public void Dispose()
    {
        Frame.Clear();
        _idle!.Push(Frame);
    }
}
