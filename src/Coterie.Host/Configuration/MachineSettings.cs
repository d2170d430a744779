using System.Collections.Immutable;
using System.Net;
using Coterie.Host.Network;

namespace Coterie.Host.Configuration;

/// <summary>How the addresses of a machine's nodes differ.</summary>
internal enum NodesApartBy
{
    Port,
    Address,
}

/// <summary>One of the nodes that a configuration describes.</summary>
/// <param name="Number">Counts from 1.</param>
/// <param name="Peer">Its advertised peer address or name.</param>
/// <param name="AdminPort">The port of its admin address.</param>
internal sealed record MachineNode(int Number, string Directory, AddressName Peer, int AdminPort);

/// <summary>
/// The key <c>Nodes</c>. It turns the settings of a machine into those of one of its nodes, which are then read like any others. See
/// docs/guide/large-machines.md.
/// </summary>
/// <param name="all">The settings that <paramref name="settings"/> reads. They are changed in place.</param>
internal sealed class MachineSettings(SettingReader settings, IDictionary<string, Setting> all)
{
    public const string NodesKey = "Nodes";
    public const string BesideKey = "Beside";
    public const int NodesMax = 32;

    private const string ApartKey = "NodesApartBy";
    private const string DirectoryKey = "DataDirectory";
    private const string AdminKey = "Admin:Address";
    private const string AuditKey = "Audit:File";
    private const string InitialKey = "InitialNodes";

    /// <summary>Every node's admin address is also on 127.0.0.1, so only ports can keep them apart. Metrics go with them.</summary>
    private static readonly string[] PortKeys = [AdminKey, "Metrics:Address"];

    private static readonly string[] AddressKeys = ["Cql:Address", "Cql:Advertise", "Peer:Address", "Peer:Advertise", "DynamoDb:Address"];

    private readonly int _count = settings.Number(NodesKey, 1, 1, NodesMax);
    private readonly NodesApartBy _apartBy = settings.Choice(ApartKey, NodesApartBy.Port);

    public static string DirectoryOf(string first, int number) => number == 1 ? first : Path.Combine(first, NameOf(number));

    public static string NameOf(int number) => FormattableString.Invariant($"node{number}");

    /// <summary>Rewrites the settings for the node with this number.</summary>
    /// <returns>All nodes of the machine. Empty if there is only one, or if the settings are invalid.</returns>
    public ImmutableArray<MachineNode> Select(int number)
    {
        if (number < 1 || number > _count)
        {
            settings.Report(NodesKey, $"has no node {number}");
            return [];
        }

        // Missing or malformed keys are not reported here, because reading the first node's settings reports them.
        if (_count == 1 || !CanNumberAll() || Text(DirectoryKey) is not { } first
            || (Address("Peer:Advertise") ?? Address("Peer:Address")) is not { } peer || Address(AdminKey) is not { } admin)
        {
            return [];
        }

        ImmutableArray<MachineNode> nodes =
        [
            .. from one in Enumerable.Range(1, _count)
               let directory = DirectoryOf(Path.GetFullPath(first), one)
               select new MachineNode(one, directory, Following(peer, one, _apartBy)!.Value.Normalized(), admin.Port + one - 1),
        ];
        var own = nodes[number - 1];
        SelectReplaced(number);
        JoinBesideNeighbour(own, nodes);
        if (number > 1)
        {
            SelectPlaces(own);
        }

        return nodes;
    }

    /// <returns>Null if the ports or the addresses run out, or the host has no successor.</returns>
    private static AddressName? Following(AddressName first, int number, NodesApartBy by)
    {
        if (by == NodesApartBy.Port)
        {
            return first.Port + number - 1 is var port and <= IPEndPoint.MaxPort ? first with { Port = port } : null;
        }

        if (!IPAddress.TryParse(first.Host, out var address) || new IPEndPoint(address, first.Port).IsWildcard())
        {
            return null;
        }

        var bytes = address.GetAddressBytes();
        var last = bytes[^1] + number - 1;
        bytes[^1] = (byte)last;
        return last <= byte.MaxValue ? first with { Host = new IPAddress(bytes).ToString() } : null;
    }

    private static string TextOf(AddressName address) => address.ToEndPoint().ToString()!;

    private bool CanNumberAll()
    {
        var lacking = Addresses().Where(one => Following(one.First, _count, one.By) is null).ToList();
        foreach (var (key, _, by) in lacking)
        {
            settings.Report(key, by == NodesApartBy.Port
                ? $"leaves no room for {_count} consecutive ports"
                : $"must be the first of {_count} IP addresses that differ in their last byte, because {ApartKey} is Address");
        }

        return lacking.Count == 0;
    }

    private List<(string Key, AddressName First, NodesApartBy By)> Addresses() =>
    [
        .. from key in AddressKeys.Concat(PortKeys)
           let first = Address(key)
           where first is not null
           select (key, first.Value, PortKeys.Contains(key) ? NodesApartBy.Port : _apartBy),
    ];

    /// <summary>Gives a later node its own addresses and files. The first node serves the console for all.</summary>
    private void SelectPlaces(MachineNode own)
    {
        foreach (var (key, first, by) in Addresses())
        {
            Set(key, TextOf(Following(first, own.Number, by)!.Value));
        }

        Set(DirectoryKey, own.Directory);
        all.Remove("Console:Address");
        if (Text(AuditKey) is { } audit)
        {
            Set(AuditKey, Path.ChangeExtension(audit, NameOf(own.Number) + Path.GetExtension(audit)));
        }
    }

    /// <summary><c>Replace</c> lists the dead nodes, one for each node of this machine.</summary>
    private void SelectReplaced(int number)
    {
        const string Key = HostOptionsReader.ReplaceKey;
        var dead = Text(Key)?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (dead.Length > _count || dead.Distinct().Count() < dead.Length)
        {
            settings.Report(Key, $"must name at most {_count} different nodes: one for each node of this machine");
        }
        else if (number <= dead.Length)
        {
            Set(Key, dead[number - 1]);
        }
        else if (dead.Length > 0)
        {
            all.Remove(Key);
        }
    }

    /// <summary>
    /// Configures an empty node to join as part of the same machine as the other local nodes. It joins beside one that is already a
    /// member, or else beside the first node, which waits for no other and may form a cluster.
    /// </summary>
    private void JoinBesideNeighbour(MachineNode own, ImmutableArray<MachineNode> nodes)
    {
        var token = Text("RejoinToken") ?? "";
        var followed = nodes.FirstOrDefault(node => node != own && NodeFiles.HasJoined(node.Directory))
            ?? nodes.FirstOrDefault(node => !StaysOut(node), own);

        // The cluster may know the others although the disk is empty. The first node then joins on their machine.
        Set(BesideKey, string.Join(',', nodes.Prepend(followed).Distinct().Select(static node => TextOf(node.Peer))));

        // An emptied first node must not form a second cluster beside its neighbours.
        var isEmptied = followed != own && !NodeFiles.HasJoined(own.Directory) && !settings.Boolean("FormNewCluster", false);
        if (own.Number > 1 || isEmptied)
        {
            var listed = settings.Addresses(InitialKey, isRequired: false).Concat(settings.Addresses(HostOptionsReader.JoinKey, false));
            var peers = nodes.Select(static node => node.Peer).Union(listed.Select(static node => node.Normalized())).ToList();
            all.Keys.Where(static key => key.Split(':')[0].Equals(InitialKey, StringComparison.OrdinalIgnoreCase)).ToList()
                .ForEach(key => all.Remove(key));
            Set(HostOptionsReader.JoinKey, string.Join(',', peers.Select(TextOf)));
        }

        bool StaysOut(MachineNode node)
        {
            try
            {
                return NodeFiles.StaysOut(node.Directory, token);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // That node reports its own directory.
                return true;
            }
        }
    }

    private AddressName? Address(string key) => Text(key) is { } text ? AddressName.Parse(text) : null;

    private string? Text(string key) =>
        all.TryGetValue(key, out var setting) && setting.Value.Trim() is { Length: > 0 } text && !text.Any(char.IsControl) ? text : null;

    private void Set(string key, string value) => all[key] = new Setting(value, all.TryGetValue(key, out var old) ? old.Source : NodesKey);
}
