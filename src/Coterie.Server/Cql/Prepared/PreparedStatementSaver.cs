namespace Coterie.Server.Cql.Prepared;

/// <summary>Saves the prepared statements some seconds after they have changed, and when the node stops.</summary>
/// <param name="store">Makes the encoded statements durable.</param>
internal sealed class PreparedStatementSaver(PreparedStatements statements, Func<byte[], Task> store, TimeProvider time) : BackgroundLoop
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    private volatile bool _hasChanges;
    private byte[] _saved = [];

    public void NoteChange()
    {
        _hasChanges = true;
        Signal();
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await SaveAsync();
    }

    protected override async Task RunAsync()
    {
        while (true)
        {
            await WaitAsync(null);
            await Task.Delay(Delay, time, Stopping);
            await SaveAsync();
        }
    }

    private async Task SaveAsync()
    {
        if (!_hasChanges)
        {
            return;
        }

        // Store the statements only if their encoding has changed. Each new client prepares the same
        // statements again, which changes nothing.
        _hasChanges = false;
        var encoded = SavedStatement.Encode(statements.ToSave());
        try
        {
            await (encoded.AsSpan().SequenceEqual(_saved) ? Task.CompletedTask : store(encoded));
            _saved = encoded;
        }
        catch (IOException)
        {
            // The disk is full or has failed, which is reported elsewhere. After a restart, clients prepare the statements again.
            _hasChanges = true;
        }
    }
}
