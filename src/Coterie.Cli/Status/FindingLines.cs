using Coterie.Host.Admin.Findings;

namespace Coterie.Cli.Status;

/// <summary>Prints findings: three lines for each.</summary>
internal static class FindingLines
{
    public static IEnumerable<string> Of(IEnumerable<Finding> findings) =>
        findings.SelectMany(static finding => Lines(finding.Outage ? "OUTAGE" : "WARNING", finding));

    public static IEnumerable<string> OfAdvice(IEnumerable<Finding> advice) =>
        advice.SelectMany(static finding => Lines("ADVICE", finding));

    private static string[] Lines(string label, Finding finding) =>
        [$"{label,-9}{finding.Headline}", $"         {finding.Next}", $"         See {finding.Guide}"];
}
