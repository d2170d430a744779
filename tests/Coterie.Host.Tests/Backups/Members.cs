using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Host.Tests.Backups;

/// <summary>Builds cluster metadata in which each node has one token, equal to 1,000 times the node's number.</summary>
internal static class Members
{
    public static NodeId Id(int number) => new(new Guid(number, 0, 0, new byte[8]));

    public static NodeInfo Node(int number, string datacenter = "dc1") => new(
        Id(number),
        new IPEndPoint(IPAddress.Loopback, 7_000 + number),
        new IPEndPoint(IPAddress.Loopback, number),
        new IPEndPoint(IPAddress.Loopback, 9_000 + number),
        datacenter,
        "rack1",
        [new Token(1_000 * number)]);

    public static ClusterMetadata Of(params NodeInfo[] nodes) => ClusterMetadata.Empty with { Nodes = nodes.ToImmutableSortedDictionary(static node => node.Id, static node => node) };

    /// <summary>Adds the keyspace <c>shop</c> with the given tables.</summary>
    public static ClusterMetadata WithShop(this ClusterMetadata metadata, int replicas, KeyspaceConsistency consistency, params string[] tables)
    {
        var keyspace = new KeyspaceSchema("shop", new SimpleStrategy(replicas))
        {
            Consistency = consistency,
            Tables = tables.ToImmutableSortedDictionary(static name => name, static name => new TableSchema("shop", name, Guid.Empty, default, [], TableOptions.Default), StringComparer.Ordinal),
        };
        return metadata with { Keyspaces = metadata.Keyspaces.Add("shop", keyspace) };
    }
}
