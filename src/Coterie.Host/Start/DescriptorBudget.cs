namespace Coterie.Host.Start;

/// <summary>
/// Divides up the process's file descriptor limit, so that clients cannot use up the descriptors that the store needs: failing to open a
/// log or table stops the node. A pure function of the limit.
/// </summary>
internal sealed record DescriptorBudget(int CqlConnections, int IncomingPeers, int AdminConnections, int OpenTables)
{
    /// <summary>The lowest limit with which a node can run usefully.</summary>
    public const int LeastLimit = 512;

    /// <summary>Descriptors reserved for the runtime, libraries, logs, listeners and outgoing peer connections.</summary>
    private const int Own = 256;

    private const int OpenTablesMax = 4_096;
    private const int IncomingPeersMax = 1_024;
    private const int AdminConnectionsMax = 100;

    /// <summary>The maximum number of DynamoDB API connections.</summary>
    public int DynamoConnections { get; private init; }

    /// <param name="servesDynamo">If true, CQL and DynamoDB clients split the remaining descriptors.</param>
    public static DescriptorBudget Of(long limit, bool servesDynamo = false)
    {
        var free = Math.Max(0, limit - Own);
        var tables = (int)Math.Min(OpenTablesMax, free / 4);
        var peers = (int)Math.Min(IncomingPeersMax, free / 8);
        var admin = (int)Math.Min(AdminConnectionsMax, free / 16);
        var clients = (int)Math.Min(Limits.CqlConnectionsMax, (free - tables - peers - admin) / (servesDynamo ? 2 : 1));
        return new DescriptorBudget(clients, peers, admin, tables) { DynamoConnections = servesDynamo ? clients : 0 };
    }

    /// <summary>Returns the open-file limit, which the runtime has raised to the system maximum. Unlimited if it is unknown.</summary>
    public static long SystemLimit()
    {
        const string Limits = "/proc/self/limits";
        const string OpenFiles = "Max open files";
        if (!File.Exists(Limits))
        {
            return long.MaxValue;
        }

        var line = File.ReadLines(Limits).First(line => line.StartsWith(OpenFiles, StringComparison.Ordinal));
        var soft = line[OpenFiles.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return long.TryParse(soft, out var limit) ? limit : long.MaxValue;
    }
}
