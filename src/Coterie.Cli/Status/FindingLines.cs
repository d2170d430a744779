using Coterie.Host.Admin.Findings;

namespace Coterie.Cli.Status;

/// <summary>Prints findings: three lines for each.</summary>
internal static class FindingLines
{
    public static IEnumerable<string> Of(IEnumerable<Finding> findings) => findings.SelectMany(static finding => new[]
    {
        $"{(finding.Outage ? "OUTAGE " : "WARNING")}  {finding.Headline}",
        $"         {finding.Next}",
        $"         See {finding.Guide}",
    });
}
