using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Repair;

/// <summary>The repair lab as the page and the API use it. Each command returns why it failed, or null on success.</summary>
internal interface IRepairLab
{
    RepairLabState Look();

    /// <summary>Makes a row differ on one replica, in a way that the given repair mechanism can detect.</summary>
    Task<string?> DivergeAsync(RepairNet net);

    /// <summary>Restarts the node that was killed to create the difference.</summary>
    Task<string?> StartAsync();

    /// <summary>Reads the row at ALL.</summary>
    Task<RepairReply<QueryAnswer>> ReadAsync(CancellationToken cancellationToken);
}
