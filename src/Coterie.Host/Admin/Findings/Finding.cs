using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.Findings;

/// <summary>Something that is wrong with a cluster, and what to do about it.</summary>
public sealed record Finding
{
    /// <summary>A stable name for scripts, such as "quorum-lost". The troubleshooting guide has a heading for each.</summary>
    public required string Kind { get; init; }

    /// <summary>True if requests fail now. Otherwise the finding is a warning.</summary>
    public bool Outage { get; init; }

    /// <summary>The effect on clients, now or in the future.</summary>
    public required string Effect { get; init; }

    /// <summary>The cause of the effect.</summary>
    public required string Cause { get; init; }

    /// <summary>The next step, with its command between backquotes.</summary>
    public required string Next { get; init; }

    /// <summary>The section of the manual that says more.</summary>
    public string Guide => $"docs/guide/troubleshooting.md#{Kind}";

    /// <summary>The effect and the cause, as one sentence.</summary>
    [JsonIgnore]
    public string Headline => $"{Effect}: {Cause}";
}

/// <summary>The values of <see cref="Finding.Kind"/>.</summary>
internal static class FindingKinds
{
    public const string NoAnswer = "no-node-answers";
    public const string NotServing = "node-not-serving";
    public const string NodeDown = "node-down";
    public const string CannotConnect = "cannot-connect";
    public const string QuorumLost = "quorum-lost";
    public const string VotersDown = "voters-down";
    public const string MajorityLost = "majority-lost";
    public const string RowsLost = "rows-lost";
    public const string WritesMayBeLost = "writes-may-be-lost";
    public const string StoreDamaged = "store-damaged";
    public const string RequestsFail = "requests-fail";
    public const string DriverIgnoresPorts = "driver-ignores-ports";
    public const string SlowDisk = "slow-disk";
    public const string BadNetwork = "bad-network";
    public const string Starved = "too-little-cpu-time";
    public const string WrongClock = "wrong-clock";
    public const string FloorsAhead = "floors-ahead";
    public const string DiskFull = "disk-full";
    public const string TornLog = "torn-log";
    public const string NodeIncomplete = "node-incomplete";
    public const string OldDisk = "old-disk";
    public const string ConfiguredAlone = "node-configured-alone";
    public const string CertificateExpires = "certificate-expires";
    public const string CertificateUnusable = "certificate-unusable";
    public const string MoveStuck = "move-stuck";
    public const string NotCompared = "replicas-not-compared";
    public const string ReplicasDiffer = "replicas-differ";
    public const string SweepsHeld = "sweeps-held-up";
    public const string FeedBehind = "feed-behind";
    public const string ProcessorBehind = "processor-behind";
    public const string BackupsFail = "backups-fail";
    public const string DatacenterNeeded = "datacenter-needed";
    public const string OneCopy = "only-one-copy";
    public const string TwoCopies = "only-two-copies";
    public const string SharedMachine = "copies-share-a-machine";
    public const string UnevenRacks = "uneven-racks";
    public const string UnusedCores = "unused-cores";
    public const string UnsafeToStop = "unsafe-to-stop";
}
