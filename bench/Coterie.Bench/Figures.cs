namespace Coterie.Bench;

/// <summary>Summarizes measurements by their median, since other load on the machine disturbs only some of them.</summary>
internal static class Figures
{
    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }
}
