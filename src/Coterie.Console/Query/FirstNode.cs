namespace Coterie.WebConsole.Query;

/// <summary>Selects the node that queries try first. The whole console shares it, so all users skip a node found dead.</summary>
internal sealed class FirstNode
{
    private int _passedOver;

    public int Of(int count) => (int)((uint)Volatile.Read(ref _passedOver) % count);

    public void Skip() => Interlocked.Increment(ref _passedOver);
}
