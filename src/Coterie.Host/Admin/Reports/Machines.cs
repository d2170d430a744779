using System.Net;
using Coterie.Model.Metadata;

namespace Coterie.Host.Admin;

/// <summary>Groups reported nodes by machine.</summary>
internal static class Machines
{
    /// <summary>How text refers to each node's machine, by node id. Empty unless some machine has several nodes.</summary>
    public static Dictionary<string, string> Labels(IReadOnlyList<PeerReport> nodes)
    {
        var machines = nodes.GroupBy(static node => node.MachineId).ToList();
        if (machines.Count == nodes.Count)
        {
            return [];
        }

        var firsts = machines.ConvertAll(static same => same.OrderBy(node => node.Id != same.Key).ThenBy(
            static node => node.Label, StringComparer.Ordinal).First());
        var byHost = firsts.ToLookup(ShortHostOf);
        return (from pair in machines.Zip(firsts)
                let host = ShortHostOf(pair.Second)
                from node in pair.First
                select (node.Id, byHost[host].Count() == 1 ? host : pair.Second.Label)).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>All nodes of the node's machine.</summary>
    public static List<PeerReport> Of(IReadOnlyList<PeerReport> nodes, PeerReport node) =>
        [.. nodes.Where(other => other.MachineId == node.MachineId)];

    /// <summary>The nodes of the machine with this host name or IP address. Empty if there is none, or more than one.</summary>
    public static List<PeerReport> At(IReadOnlyList<PeerReport> nodes, string host) =>
        nodes.Where(node => new[] { ShortHostOf(node), NodeNames.HostOf(node.Name), IpOf(node.CqlAddress), IpOf(node.PeerAddress) }
                .Contains(host, StringComparer.OrdinalIgnoreCase))
            .DistinctBy(static node => node.MachineId).ToList() is [var only] ? Of(nodes, only) : [];

    private static string ShortHostOf(PeerReport node) => NodeNames.HostOf(node.Name)?.Split('.')[0] ?? IpOf(node.CqlAddress);

    private static string IpOf(string address) => IPEndPoint.TryParse(address, out var parsed) ? parsed.Address.ToString() : address;
}
