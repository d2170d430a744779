using System.Diagnostics;
using System.Globalization;
using Coterie.Cli.Terminals;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Shows the row count and rate. On a terminal, one line is updated every second; otherwise they are printed only at the end.</summary>
internal sealed class CopyProgress : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Func<long> _written;
    private readonly Func<long> _refused;
    private readonly long _begun = Stopwatch.GetTimestamp();
    private readonly Timer? _timer;
    private readonly Lock _gate = new();
    private bool _isFinished;

    public CopyProgress(Func<long> written, Func<long> refused)
    {
        _written = written;
        _refused = refused;
        _timer = Console.IsErrorRedirected ? null : new Timer(_ => Show(), null, Interval, Interval);
    }

    public static string Line(long written, long refused, TimeSpan elapsed)
    {
        var rate = elapsed > TimeSpan.Zero ? written / elapsed.TotalSeconds : 0;
        return string.Create(CultureInfo.InvariantCulture, $"{written:N0} row{(written == 1 ? "" : "s")}{(refused > 0 ? $", {refused:N0} refused" : "")}, {rate:N0} per second");
    }

    public void Finish(string done)
    {
        lock (_gate)
        {
            _isFinished = true;
            var elapsed = Stopwatch.GetElapsedTime(_begun);
            TerminalOutput.RawError.WriteLine($"{(_timer is null ? "" : "\r\u001b[K")}{Line(_written(), _refused(), elapsed)}: {done} in {elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)} s");
        }
    }

    public void Dispose() => _timer?.Dispose();

    private void Show()
    {
        lock (_gate)
        {
            if (!_isFinished)
            {
                TerminalOutput.RawError.Write($"\r\u001b[K{Line(_written(), _refused(), Stopwatch.GetElapsedTime(_begun))}");
            }
        }
    }
}
