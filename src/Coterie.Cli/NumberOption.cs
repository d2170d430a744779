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
        RequireRange(option, least, most);
        return option;
    }

    /// <summary>Creates an option whose value is null unless it is given.</summary>
    public static Option<T?> WithoutDefault<T>(string name, string helpName, string description, T least, T most)
        where T : struct, INumber<T>
    {
        var option = new Option<T?>(name) { Description = description, HelpName = helpName };
        RequireRange(option, least, most);
        return option;
    }

    private static void RequireRange<T>(Option option, T least, T most)
        where T : INumber<T> =>
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && T.TryParse(token.Value, null, out var value) && !(value >= least && value <= most))
            {
                result.AddError(FormattableString.Invariant($"{option.Name} must be from {least} to {most}"));
            }
        });
}
