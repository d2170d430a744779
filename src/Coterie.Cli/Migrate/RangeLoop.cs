using Coterie.Clients.Cql;
using Coterie.Model;

namespace Coterie.Cli.Migrate;

/// <summary>Runs an action on every token range of every table, several in parallel.</summary>
internal static class RangeLoop
{
    /// <summary>Runs the action. A table that cannot be read or written is marked as failed, and the others continue.</summary>
    /// <exception cref="IOException">A server has stopped responding.</exception>
    public static Task RunAsync(
        IEnumerable<(TableCopy Table, int Range)> ranges, int parallel, Tally tally, Func<TableCopy, int, CancellationToken, Task> run, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(ranges, new ParallelOptions { MaxDegreeOfParallelism = parallel, CancellationToken = cancellationToken }, async (one, token) =>
        {
            if (one.Table.Failure is not null)
            {
                return;
            }

            try
            {
                await run(one.Table, one.Range, token);
                tally.CountRange();
            }
            catch (Exception e) when (e is CqlErrorException or MalformedDataException)
            {
                one.Table.Fail(e.Message);
            }
        });
}
