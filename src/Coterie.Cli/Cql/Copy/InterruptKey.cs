namespace Coterie.Cli.Cql.Copy;

/// <summary>Makes Ctrl-C cancel a long operation without ending the shell, which otherwise reads Ctrl-C as input.</summary>
internal sealed class InterruptKey : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly bool _wasKey;

    public InterruptKey(CancellationToken cancellationToken)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _wasKey = !Console.IsInputRedirected && Console.TreatControlCAsInput;
        if (_wasKey)
        {
            Console.TreatControlCAsInput = false;
            Console.CancelKeyPress += OnPressed;
        }
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        if (_wasKey)
        {
            Console.CancelKeyPress -= OnPressed;
            Console.TreatControlCAsInput = true;
        }

        _source.Dispose();
    }

    private void OnPressed(object? sender, ConsoleCancelEventArgs e)
    {
        e.Cancel = true;
        _source.Cancel();
    }
}
