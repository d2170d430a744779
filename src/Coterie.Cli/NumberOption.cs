using System.CommandLine;
using System.Numerics;

namespace Coterie.Cli;

/// <summary>Creates options whose value is a number within a range. Any other value is a usage error.</summary>
internal static class NumberOption
{
    /// <param name="usual">The default value.</param>
    public static Option<T> Of<T>(string name, string helpName, string description, T usual, T least, T most)
        where T : INumber<T>
    {
        var option = new Option<T>(name) { Description = description, HelpName = helpName, DefaultValueFactory = _ => usual };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && T.TryParse(token.Value, null, out var value) && !(value >= least && value <= most))
            {
                result.AddError(FormattableString.Invariant($"{name} must be from {least} to {most}"));
            }
        });
        return option;
    }
}
