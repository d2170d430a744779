using System.Collections.Immutable;
using System.Net;

namespace Coterie.Host.Configuration;

/// <summary>
/// Tells whether a machine would form a new cluster without asking any other, if it started now with an empty disk. It reads the
/// configuration file as it is now, so an operator can change that while the node runs.
/// </summary>
/// <param name="read">Returns the machine's settings, and adds their problems to the list.</param>
internal sealed class FoundingCheck(string? file, Func<List<string>, SettingSources?> read, Func<string, IEnumerable<IPAddress>> lookUp)
{
    /// <summary>Whether the lists make this node form a cluster, and name no node of another machine.</summary>
    public static bool FormsAlone(PeerLists lists, ImmutableArray<MachineNode> machine) =>
        !lists.Joins && lists.Initial.Concat(lists.Further).Except(machine.Skip(1).Select(static node => node.Peer)).Count() == 1;

    /// <param name="machine">The nodes that <c>Nodes</c> asks for; empty for one.</param>
    /// <returns>Null if the file cannot be read again, or its lists are invalid.</returns>
    public bool? FormsAloneNow(ImmutableArray<MachineNode> machine)
    {
        var problems = new List<string>();
        if ((file is not null && !IsRegular(file)) || read(problems) is not { } sources)
        {
            return null;
        }

        var settings = new SettingReader(sources.All, problems, lookUp);
        var lists = PeerLists.Read(settings, new AddressSettings(settings).AdvertisedPeer, lookUp);
        return problems.Count == 0 ? FormsAlone(lists, machine) : null;
    }

    /// <summary>A pipe has no length. Reading it again could block for ever.</summary>
    private static bool IsRegular(string path)
    {
        try
        {
            return (File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)) is FileInfo { Exists: true, Length: > 0 };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
