using Coterie.Host.Configuration;
using Coterie.Node;
using Coterie.Server;
using Coterie.Server.Cql.Connections;
using Coterie.Storage.Writer;

namespace Coterie.Host.Start;

/// <summary>Translates the host's configuration into the options of its node.</summary>
internal static class NodeSettings
{
    public static NodeOptions Of(HostOptions options, DescriptorBudget descriptors) => new()
    {
        ClusterName = options.ClusterName,
        PeerAddress = options.PeerAddress,
        CqlAddress = options.CqlAddress,
        AdminAddress = options.AdminAddress,
        Name = options.Name,
        Backups = options.Backups,
        PeerListening = options.PeerListening,
        InitialNodes = [.. options.InitialNames.Select(static name => name.ToEndPoint())],
        FurtherNodes = [.. options.FurtherNames.Select(static name => name.ToEndPoint())],
        Joins = options.Joins,
        WouldFormAloneAsync = options.WouldFormAloneAsync,
        Replaces = options.Replaces,
        Beside = options.Beside,
        FormsNewCluster = options.FormNewCluster,
        ServesAlone = options.ServesAlone,
        AcceptsOldDisk = options.AcceptsOldDisk,
        NeedsLogin = options.NeedsLogin,
        Datacenter = options.Datacenter,
        Rack = options.Rack,
        Timeouts = new RequestTimeouts { Write = options.WriteTimeout, Read = options.ReadTimeout, Range = options.RangeTimeout },
        Listener = new ListenerOptions { DrainTimeout = options.DrainTimeout, ConnectionsMax = descriptors.CqlConnections },
        Writer = new StorageWriterOptions { Sync = options.Sync, SyncInterval = options.SyncInterval },
        SlowAfter = options.SlowAfter,
        IsLocalOneLiteral = options.IsLocalOneLiteral,
        AllowsAnyTimestamp = options.AllowsAnyTimestamp,
        RowCacheBytes = options.RowCacheBytes,
        Hints = options.Hints,
        Drops = options.Drops,
        Transport = new() { IncomingMax = descriptors.IncomingPeers, CompressesBetweenDatacenters = options.CompressesBetweenDatacenters },
        Repair = options.Repair,
        Trees = options.Trees,
        Leaves = new() { LeavesMax = CacheSizes.LeavesBeside(options.BlockCacheBytes) },
        Groups = new() { HeldLogBytesMax = options.BlockCacheBytes },
        Outliers = options.Outliers,
        Formats = options.Formats,
        DynamoMode = options.Dynamo?.Mode ?? default,
    };
}
