using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Parses the throughput settings of tables and global indexes. They are not enforced, but stored because tools read them back.</summary>
internal static class Throughputs
{
    public const string Provisioned = "ProvisionedThroughput";
    public const string OnDemand = "OnDemandThroughput";
    public const string Warm = "WarmThroughput";

    /// <summary>The value that removes an on-demand throughput limit.</summary>
    private const long NoCeiling = -1;

    private static readonly Capacity WarmOnDemand = new(12_000, 4_000);

    /// <summary>Returns whether the billing mode is PROVISIONED, or null if the request gives none.</summary>
    public static bool? IsProvisioned(Fields request) => request.Choice("BillingMode", "PROVISIONED", "PAY_PER_REQUEST") is { } mode ? mode == "PROVISIONED" : null;

    public static Capacity WarmOf(Throughput throughput) => throughput.Warm ?? throughput.Provisioned ?? WarmOnDemand;

    /// <param name="given">The request's settings for the table or index, or null if it gives none.</param>
    /// <param name="index">The name of the index, or null for the table.</param>
    /// <param name="now">The current throughput, or null for a new table or index.</param>
    public static Throughput Of(Fields? given, string? index, bool isProvisioned, Throughput? now = null)
    {
        var next = isProvisioned
            ? new Throughput(ProvisionedOf(given?[Provisioned], index, now?.Provisioned))
            : new Throughput(null, given?[OnDemand] is { } ceiling ? CeilingOf(ceiling, now?.Ceiling ?? default) : now?.Ceiling);
        if (given?.Has(isProvisioned ? OnDemand : Provisioned) == true)
        {
            throw ItemParser.Invalid(isProvisioned
                ? $"{OnDemand} cannot be specified when the table BillingMode is PROVISIONED"
                : index is null ? "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST"
                : $"{Provisioned} should not be specified for index: {index} when BillingMode is PAY_PER_REQUEST");
        }

        // Warm throughput never goes down.
        var (usual, before) = (WarmOf(next), WarmOf(now ?? next));
        var warm = new Capacity(Raised("ReadUnitsPerSecond", Math.Max(usual.Reads, before.Reads)), Raised("WriteUnitsPerSecond", Math.Max(usual.Writes, before.Writes)));
        return warm == usual ? next : next with { Warm = warm };

        long Raised(string rate, long least) => (given?[Warm]?[rate]?.AsNumber(1, long.MaxValue) ?? least) is var units && units >= least ? units
            : throw ItemParser.Invalid($"Requested {rate} for {Warm} for {Owner(index)} is lower than "
                + (now is null ? $"initial throughput of {least}" : $"current {Warm}, decreasing {Warm} is not supported"));
    }

    private static string Owner(string? index) => index is null ? "table" : $"index {index}";

    private static Capacity ProvisionedOf(Fields? given, string? index, Capacity? now)
    {
        if (given is not { } rates)
        {
            return now ?? throw ItemParser.Invalid(index is null
                ? "ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED"
                : $"{Provisioned} is not specified for index: {index}");
        }

        var next = new Capacity(rates.Required("ReadCapacityUnits").AsNumber(1, long.MaxValue), rates.Required("WriteCapacityUnits").AsNumber(1, long.MaxValue));
        return next != now ? next : throw DynamoException.Validation($"The provisioned throughput for the {Owner(index)} will not change. The requested value equals the current value.");
    }

    private static Capacity CeilingOf(Fields given, Capacity now)
    {
        return new Capacity(Rate(given["MaxReadRequestUnits"]) ?? now.Reads, Rate(given["MaxWriteRequestUnits"]) ?? now.Writes);

        static long? Rate(Fields? rate) => rate?.AsNumber(NoCeiling, long.MaxValue) is var units && units != 0 ? units : throw rate!.Value.Violated($"have a value above 0, or {NoCeiling}");
    }
}
