using Coterie.Model;

namespace Coterie.Quorum.Staleness;

/// <summary>
/// The delays of the four WARS messages (Bailis and others, VLDB 2012, §4.1): the write to a replica, its acknowledgement, the read request
/// and its reply.
/// </summary>
/// <param name="Name">The model's name, as <see cref="TryParse"/> accepts it.</param>
public sealed record DelayModel(string Name, string Description, Delay Write, Delay Acknowledge, Delay Read, Delay Answer)
{
    /// <summary>The name that selects the model built from the cluster's own measurements (<see cref="OfRoundTrips"/>).</summary>
    public const string MeasuredName = "cluster";

    private const int TextLengthMax = 500;

    private static readonly Delay LinkedInSsdMessage = new ParetoExponentialDelay(.9122, .235, 10, 1.66);
    private static readonly Delay YammerMessage = new ParetoExponentialDelay(.982, 1.5, 3.8, .0217);

    /// <summary>LinkedIn, solid-state disks: table 3 of the paper, LNKD-SSD.</summary>
    public static DelayModel LinkedInSsd { get; } =
        new("lnkd-ssd", "LinkedIn, solid-state disks", LinkedInSsdMessage, LinkedInSsdMessage, LinkedInSsdMessage, LinkedInSsdMessage);

    /// <summary>LinkedIn, spinning disks: LNKD-DISK.</summary>
    public static DelayModel LinkedInDisk { get; } = new(
        "lnkd-disk", "LinkedIn, spinning disks", new ParetoExponentialDelay(.38, 1.05, 1.51, .183), LinkedInSsdMessage, LinkedInSsdMessage, LinkedInSsdMessage);

    /// <summary>Yammer: YMMR.</summary>
    public static DelayModel Yammer { get; } =
        new("ymmr", "Yammer", new ParetoExponentialDelay(.939, 3, 3.35, .0028), YammerMessage, YammerMessage, YammerMessage);

    /// <summary>The models from the paper.</summary>
    public static IReadOnlyList<DelayModel> Known { get; } = [LinkedInSsd, LinkedInDisk, Yammer];

    /// <summary>
    /// Whether a message and its reply are drawn from the same measurement: <see cref="Write"/> with <see cref="Acknowledge"/>,
    /// <see cref="Read"/> with <see cref="Answer"/>. If so, all four must be sampled delays, with equal sample counts within each pair.
    /// </summary>
    public bool IsPaired { get; private init; }

    /// <summary>Builds a model from round trips between coordinator and replica, in milliseconds; measuring one-way delays would need synchronized clocks. A
    /// read's request and reply each get half of its round trip. A write's acknowledgement gets half of the median read round trip, but at most half of the
    /// write's own. The rest of the write's round trip, mostly disk time, counts as the delay before reads can see the write.</summary>
    /// <exception cref="ArgumentException">There are no samples, or one is negative or not finite.</exception>
    public static DelayModel OfRoundTrips(IReadOnlyList<double> writes, IReadOnlyList<double> reads, string description)
    {
        var half = new SampledDelay([.. reads.Select(static trip => trip / 2)]);
        var usual = new SortedSamples([.. reads]).At(.5) / 2;
        double[] back = [.. writes.Select(trip => Math.Min(trip / 2, usual))];
        var there = new SampledDelay([.. writes.Zip(back, static (trip, way) => trip - way)]);
        return new DelayModel(MeasuredName, description, there, new SampledDelay(back), half, half) { IsPaired = true };
    }

    /// <summary>
    /// Parses a known model's name or a custom model such as <c>w=exp(5);a=1;r=exp(1);s=1</c>. <c>ars=</c> sets three delays at once, and
    /// <c>wars=</c> all four.
    /// </summary>
    /// <param name="measured">The model that <see cref="MeasuredName"/> selects; null if none was measured.</param>
    public static bool TryParse(string text, DelayModel? measured, out DelayModel? model, out string? problem)
    {
        text = text.Trim();
        var isMeasured = text.Equals(MeasuredName, StringComparison.OrdinalIgnoreCase);
        model = isMeasured ? measured : Known.FirstOrDefault(known => known.Name.Equals(text, StringComparison.OrdinalIgnoreCase));
        problem = null;
        if (model is not null)
        {
            return true;
        }

        if (isMeasured)
        {
            problem = "the delays of this cluster are not known: the console's Quorum page measures them, and keeps them until the console stops";
            return false;
        }

        if (text.Length > TextLengthMax || !text.Contains('=', StringComparison.Ordinal))
        {
            problem = $"the model must be one of {string.Join(", ", Known.Select(static known => known.Name))}, or your own: w=exp(5);ars=exp(1); not '{Quoted.Of(text)}'";
            return false;
        }

        var messages = new SortedDictionary<char, Delay>();
        foreach (var part in text.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            problem = ReadPart(part, messages);
            if (problem is not null)
            {
                return false;
            }
        }

        var missing = string.Concat("wars".Where(letter => !messages.ContainsKey(letter)));
        if (missing.Length > 0)
        {
            problem = $"a model must give delays for all of w, a, r and s; missing: {string.Join(", ", missing.AsEnumerable())}";
            return false;
        }

        model = new DelayModel(text, "your own", messages['w'], messages['a'], messages['r'], messages['s']);
        return true;
    }

    private static string? ReadPart(string part, SortedDictionary<char, Delay> messages)
    {
        var equals = part.IndexOf('=', StringComparison.Ordinal);
        var letters = equals < 0 ? "" : part[..equals].Trim();
        if (letters.Length == 0 || letters.Any(static letter => !"wars".Contains(letter, StringComparison.Ordinal)))
        {
            return $"each part of a model must start with the letters it applies to (w, a, r, s), as in ars=exp(1); not '{Quoted.Of(part)}'";
        }

        if (DelayText.Parse(part[(equals + 1)..], out var problem) is not { } delay)
        {
            return problem ?? $"a delay in milliseconds must be one of {DelayText.Forms}; not '{Quoted.Of(part.AsSpan(equals + 1))}'";
        }

        foreach (var letter in letters)
        {
            if (!messages.TryAdd(letter, delay))
            {
                return $"the model gives the delay of {letter} twice";
            }
        }

        return null;
    }
}
