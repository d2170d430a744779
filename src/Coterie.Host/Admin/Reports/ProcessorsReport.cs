using Coterie.Model.Schema;
using Coterie.Server.Feeds;

namespace Coterie.Host.Admin;

/// <summary>The response of <c>/api/processors</c>: the feed processors of the .NET client, as their lease tables show them.</summary>
/// <param name="Unreadable">The lease tables whose processors are missing or incomplete, because too few replicas answered in time.</param>
public sealed record ProcessorsReport(IReadOnlyList<ProcessorReport> Processors, IReadOnlyList<string> Unreadable)
{
    internal const string Path = "/api/processors";

    /// <summary>An instance counts as running for this long after it has renewed its leases.</summary>
    private const int RenewalSecondsMax = 30;

    /// <summary>
    /// The length to which a processor's name is cut. Names come from applications' rows, and are shown in operators' terminals.
    /// </summary>
    private const int NameLengthMax = 100;

    internal static ProcessorsReport Of(IEnumerable<ProcessorLag> processors, IReadOnlyList<string> unreadable) => new(
        [
            .. from lag in processors
               orderby lag.Table.Keyspace, lag.Table.Name, lag.Name
               select new ProcessorReport
               {
                   Name = string.Concat(lag.Name.Take(NameLengthMax).Select(static one => char.IsControl(one) ? '?' : one)),
                   Keyspace = lag.Table.Keyspace,
                   Table = lag.Table.Name,
                   Leases = CqlText.Name(lag.Leases.Keyspace, lag.Leases.Name),
                   Instances = lag.SecondsSinceRenewals.Count(static seconds => seconds <= RenewalSecondsMax),
                   LagRecords = lag.Records,
                   LagSeconds = lag.Seconds,
                   Rebuilding = lag.IsRebuilding,
               },
        ],
        unreadable);
}

/// <summary>One processor of one table's feed.</summary>
public sealed record ProcessorReport
{
    public required string Name { get; init; }

    public required string Keyspace { get; init; }

    public required string Table { get; init; }

    /// <summary>The table that has the processor's leases and checkpoints.</summary>
    public required string Leases { get; init; }

    /// <summary>The number of instances that have renewed their leases in the last 30 seconds.</summary>
    public int Instances { get; init; }

    /// <summary>The number of records after the stored checkpoints.</summary>
    public long LagRecords { get; init; }

    /// <summary>The age of the oldest of those records, or how long a rebuild has been due.</summary>
    public double LagSeconds { get; init; }

    /// <summary>True if the processor must read the whole table before it follows the feed.</summary>
    public bool Rebuilding { get; init; }
}
