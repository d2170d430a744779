using System.Globalization;
using Coterie.Model.Metadata.Access;

namespace Coterie.Cql.Syntax;

/// <summary>Parses a role's OPTIONS: its request limits on each node. A limit that is not given does not apply.</summary>
internal static class RoleLimitsSyntax
{
    public static RoleLimits Read(OptionSyntax options)
    {
        if (!options.IsMap)
        {
            throw new CqlSyntaxException("OPTIONS of a role are a map: OPTIONS = {'requests_per_second': 1000}");
        }

        var limits = RoleLimits.None;
        foreach (var (key, value) in options.Map)
        {
            limits = key.Text switch
            {
                RoleLimits.RequestsPerSecondName => limits with { RequestsPerSecond = Number(key.Text, value) },
                RoleLimits.RequestsInFlightName => limits with { RequestsInFlight = Number(key.Text, value) },
                _ => throw new CqlInvalidException(
                    $"{Quoted.Of(key.Text)} is not one of the OPTIONS of a role: these are {RoleLimits.RequestsPerSecondName} and {RoleLimits.RequestsInFlightName}"),
            };
        }

        return limits;
    }

    /// <summary>Parses a number, either quoted (as LIST ROLES shows it) or unquoted.</summary>
    private static int Number(string name, LiteralTerm value) =>
        int.TryParse(value.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= RoleLimits.MaxValue
            ? number
            : throw new CqlInvalidException($"{name} is a number from 1 to {RoleLimits.MaxValue}, not {Quoted.Of(value.Text)}; without it there is no limit");
}
