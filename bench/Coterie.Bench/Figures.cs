namespace Coterie.Bench;

/// <summary>Summarizes measurements by their median, since other load on the machine disturbs only some of them.</summary>
internal static class Figures
{
    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count / 2];
    }

    /// <summary>Prints the median and the range of one figure for each side of a comparison, and returns the medians.</summary>
    public static List<double> PrintSpreads(string name, IEnumerable<List<double>> sides)
    {
        var all = sides.ToList();
        var texts = all.Select(static side => $"{Median(side):F2} ({side.Min():F2} to {side.Max():F2})");
        Console.WriteLine($"  {name}: {string.Join(" and ", texts)}");
        return all.ConvertAll(Median);
    }
}
