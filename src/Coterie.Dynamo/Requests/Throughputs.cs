using Coterie.Model.Items;

namespace Coterie.Dynamo.Requests;

/// <summary>Reads the rates of a table or a global index. Nothing enforces them, but tools compare them with what they have asked for.</summary>
internal static class Throughputs
{
    public const string Provisioned = "ProvisionedThroughput";
    public const string OnDemand = "OnDemandThroughput";
    public const string Warm = "WarmThroughput";

    /// <summary>Takes a ceiling away.</summary>
    private const long NoCeiling = -1;

    private static readonly Capacity WarmOnDemand = new(12_000, 4_000);

    /// <summary>Null: the request does not say.</summary>
    public static bool? IsProvisioned(Fields request) => request.Choice("BillingMode", "PROVISIONED", "PAY_PER_REQUEST") is { } mode ? mode == "PROVISIONED" : null;

    public static Capacity WarmOf(Throughput throughput) => throughput.Warm ?? throughput.Provisioned ?? WarmOnDemand;

    /// <param name="given">What the request says of the table or the index; null: nothing.</param>
    /// <param name="owner">For messages: <c>table</c>, or <c>index</c> and its name.</param>
    /// <param name="now">Null: the owner is new.</param>
    public static Throughput Of(Fields? given, string owner, bool isProvisioned, Throughput? now = null)
    {
        var next = isProvisioned
            ? new Throughput(ProvisionedOf(given?[Provisioned], owner, now?.Provisioned))
            : new Throughput(null, given?[OnDemand] is { } ceiling ? CeilingOf(ceiling, now?.Ceiling ?? default) : now?.Ceiling);
        if (given?.Has(isProvisioned ? OnDemand : Provisioned) == true)
        {
            throw ItemParser.Invalid($"{(isProvisioned ? OnDemand : Provisioned)} cannot be specified for the {owner} when BillingMode is {(isProvisioned ? "PROVISIONED" : "PAY_PER_REQUEST")}");
        }

        // Warm throughput never goes down.
        var (usual, before) = (WarmOf(next), WarmOf(now ?? next));
        var warm = new Capacity(Raised("ReadUnitsPerSecond", Math.Max(usual.Reads, before.Reads)), Raised("WriteUnitsPerSecond", Math.Max(usual.Writes, before.Writes)));
        return warm == usual ? next : next with { Warm = warm };

        long Raised(string rate, long least) => given?[Warm]?[rate]?.AsNumber(least, long.MaxValue) ?? least;
    }

    private static Capacity ProvisionedOf(Fields? given, string owner, Capacity? now)
    {
        if (given is not { } rates)
        {
            return now ?? throw ItemParser.Invalid($"ReadCapacityUnits and WriteCapacityUnits must both be specified for the {owner} when BillingMode is PROVISIONED");
        }

        var next = new Capacity(rates.Required("ReadCapacityUnits").AsNumber(1, long.MaxValue), rates.Required("WriteCapacityUnits").AsNumber(1, long.MaxValue));
        return next != now ? next : throw DynamoException.Validation($"The provisioned throughput for the {owner} will not change. The requested value equals the current value.");
    }

    private static Capacity CeilingOf(Fields given, Capacity now)
    {
        return new Capacity(Rate(given["MaxReadRequestUnits"]) ?? now.Reads, Rate(given["MaxWriteRequestUnits"]) ?? now.Writes);

        static long? Rate(Fields? rate) => rate?.AsNumber(NoCeiling, long.MaxValue) is var units && units != 0 ? units : throw rate!.Value.Violated($"have a value above 0, or {NoCeiling}");
    }
}
