using System.Globalization;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Parses a WITH option's value. As in Cassandra, a wrong type is a syntax error, and a value out of range is a configuration error.</summary>
internal static class OptionValues
{
    public static string Constant(OptionSyntax option) =>
        option.Value?.Text ?? throw new CqlSyntaxException($"Invalid value for property '{option.Name}': {option.Text} is not a constant");

    public static Dictionary<string, string> Map(OptionSyntax option) => option.IsMap
        ? option.Map.ToDictionary(static entry => entry.Key.Text, static entry => entry.Value.Text, StringComparer.Ordinal)
        : throw new CqlSyntaxException($"Invalid value for property '{option.Name}': {option.Text} is not a map");

    public static bool Boolean(OptionSyntax option) => Constant(option).ToUpperInvariant() switch
    {
        "TRUE" or "1" or "YES" => true,
        "FALSE" or "0" or "NO" => false,
        _ => throw new CqlSyntaxException($"Invalid value for property '{option.Name}': {option.Text} is neither true nor false"),
    };

    public static int Integer(OptionSyntax option, int least, int greatest = int.MaxValue)
    {
        if (!int.TryParse(Constant(option), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            throw new CqlSyntaxException($"Invalid value for property '{option.Name}': {option.Text} is not a 32-bit integer");
        }

        return number >= least && number <= greatest ? number : throw Invalid(option, $"from {least} to {greatest}");
    }

    public static double Number(OptionSyntax option, double least, double greatest)
    {
        if (!double.TryParse(Constant(option), NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
        {
            throw new CqlSyntaxException($"Invalid value for property '{option.Name}': {option.Text} is not a number");
        }

        return number >= least && number <= greatest
            ? number
            : throw Invalid(option, string.Create(CultureInfo.InvariantCulture, $"from {least} to {greatest}"));
    }

    /// <summary>Parses the policy, and also returns its normalized text for display.</summary>
    public static (SpeculativeRetry Policy, string Shown) SpeculativeRetry(OptionSyntax option) =>
        RetryPolicyText.Read(Constant(option)) ?? throw Invalid(option, "like '99p', '10ms', 'ALWAYS', 'NONE' or 'MIN(99p,50ms)'");

    public static CqlConfigurationException Invalid(OptionSyntax option, string expected) =>
        new($"Invalid value for option '{option.Name}': {option.Text} is not {expected}");
}
