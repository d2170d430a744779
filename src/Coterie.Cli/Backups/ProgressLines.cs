using System.Diagnostics;

namespace Coterie.Cli.Backups;

/// <summary>Prints the progress of a long command to standard error every few seconds, in lines that also suit a log.</summary>
internal sealed class ProgressLines
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long _printed = Stopwatch.GetTimestamp();

    public void Report(string line)
    {
        if (Stopwatch.GetElapsedTime(_printed) >= Interval)
        {
            _printed = Stopwatch.GetTimestamp();
            Console.Error.WriteLine(line);
        }
    }
}
