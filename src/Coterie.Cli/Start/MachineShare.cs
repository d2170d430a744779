using System.Globalization;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Cli.Start;

/// <summary>Divides a machine's memory and cores among its nodes, and marks each node's log lines with its number.</summary>
internal static class MachineShare
{
    /// <summary>
    /// The variables that make a node's runtime see only its share of the memory and the cores. Its heap limit, the number of its heaps,
    /// its caches and its threads all follow from these.
    /// </summary>
    public static Dictionary<string, string?> Variables(int nodes, long memoryBytes, int cores) => new(StringComparer.Ordinal)
    {
        ["DOTNET_GCHeapHardLimit"] = (memoryBytes / nodes).ToString("x", CultureInfo.InvariantCulture),
        ["DOTNET_PROCESSOR_COUNT"] = ((cores + nodes - 1) / nodes).ToString(CultureInfo.InvariantCulture),

        // Otherwise all nodes would pin their collectors to the same first cores.
        ["DOTNET_GCNoAffinitize"] = "1",
        [ServiceManager.SocketVariable] = null,
    };

    /// <summary>Adds the node's number to a log line: as a field if the line is JSON, and otherwise as a prefix.</summary>
    public static string Marked(int number, string line) => line.StartsWith("{\"", StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"{{\"Node\":{number},{line.AsSpan(1)}")
        : $"{MachineSettings.NameOf(number)}: {line}";
}
