using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata;

/// <summary>A cluster member in the metadata: its id, addresses, location and tokens.</summary>
public sealed record NodeInfo(
    NodeId Id,
    IPEndPoint PeerAddress,
    IPEndPoint CqlAddress,
    IPEndPoint AdminAddress,
    string Datacenter,
    string Rack,
    ImmutableArray<Token> Tokens)
{
    /// <summary>The format level from which members can share a <see cref="Machine"/>.</summary>
    public static FormatLevel MachinesSince { get; } = new(11);

    /// <summary>
    /// Identifies the machine, which is the unit that fails. It is the id of the first member that ran there, and never changes.
    /// See docs/decisions/0051-machines.md.
    /// </summary>
    public NodeId Machine
    {
        get => field == default ? Id : field;
        init => field = value == Id ? default : value;
    }

    /// <summary>Whether the member joined beside another one, whose id then names its <see cref="Machine"/>.</summary>
    internal bool JoinedBeside => Machine != Id;

    /// <summary>Null if the member is configured with an IP address, and below format level 10.</summary>
    public MemberName? Name { get; init; }

    /// <summary>
    /// The epoch at which an empty node last took this member's identity at another address or before a takeover, or zero. The
    /// earlier process and store may still exist, and are fenced off from this epoch on.
    /// </summary>
    public Epoch ReplacedAt { get; init; }

    /// <summary>
    /// False from when another member takes this member's address until this one records a new address. Meanwhile its peer and CQL
    /// addresses are a placeholder: 0.0.0.0, with a port that no other member has.
    /// </summary>
    public bool HasAddress => !PeerAddress.Address.Equals(IPAddress.Any);

    /// <summary>How a list of peers refers to the member: by its name, or else by its peer address.</summary>
    public EndPoint PeerEndPoint => Name as EndPoint ?? PeerAddress;

    /// <summary>How messages refer to the member: by its name, or else by its CQL address.</summary>
    public string Label => Name?.ToString() ?? CqlAddress.ToString();
}
