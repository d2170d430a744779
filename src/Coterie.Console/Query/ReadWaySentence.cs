using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Query;

/// <summary>Says which way a read that accepts an age took.</summary>
internal static class ReadWaySentence
{
    /// <returns>Null unless the statement was a read of replicas that accepted an age.</returns>
    public static string? Of(QueryRequest request, QueryAnswer answer)
    {
        if (request.MaxStaleness is not { } age || answer is not { Columns: [{ Name: not "[applied]" }, ..], Vote: { } vote })
        {
            return null;
        }

        if (vote.StalenessMs is not { } milliseconds)
        {
            return $"This was an ordinary read at {request.Consistency}. Its node could not answer alone within the accepted age of {age}."
                + " Scans, index reads, serial reads and leader-based tables ignore the age.";
        }

        // Rounded up, since the promise does not hold for a shorter time.
        var when = milliseconds == 0 ? "now" : $"{ClusterText.Count((milliseconds + 999) / 1000, "second", "seconds")} ago";
        var part = vote.Replicas.Count(static replica => replica.Asked) > 1 ? " for some of the partitions" : "";
        return $"One replica answered alone{part}, within the accepted age of {age}. "
            + $"The answer has every write that a read at {request.Consistency} was certain to see {when}.";
    }
}
