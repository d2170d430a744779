using System.Collections.Immutable;
using Coterie.Model;
using Coterie.Quorum;
using Microsoft.Extensions.Primitives;

namespace Coterie.WebConsole.Quorum;

/// <summary>Converts a calculator question to and from a query string, for the API and for links to the page.</summary>
internal static class QuorumQuery
{
    private static readonly QuorumWords Usual = new();

    public static ImmutableArray<QuorumParameter> Parameters { get; } =
    [
        new("n", "Replicas: a number, or one for each data centre", "3,3", static words => words.Replicas, static (words, text) => words with { Replicas = text }),
        new("r", "What a read needs: a number of replicas, or a consistency level", "LOCAL_QUORUM", static words => words.Read, static (words, text) => words with { Read = text }),
        new("w", "What a write needs: a number of replicas, or a consistency level", "EACH_QUORUM", static words => words.Write, static (words, text) => words with { Write = text }),
        new("from", "The data centre that coordinates reads; the first if not given", "dc2", static words => words.ReadFrom ?? "", static (words, text) => words with { ReadFrom = text }),
        new("at", "The data centre that coordinates writes; the first if not given", "dc1", static words => words.WriteFrom ?? "", static (words, text) => words with { WriteFrom = text }),
        new("up", "The probability that each node is up", "0.99", static words => words.NodeAvailability, static (words, text) => words with { NodeAvailability = text }),
        new("model", "How long messages take: lnkd-ssd, lnkd-disk, ymmr, cluster (as last measured), or your own", "w=exp(5);ars=exp(1)",
            static words => words.Model, static (words, text) => words with { Model = text }),
        new("remote", "How many milliseconds longer a message between data centres takes", "40",
            static words => words.RemoteMilliseconds, static (words, text) => words with { RemoteMilliseconds = text }),
        new("dead", "Replicas that are dead, numbered from 1 across all data centres", "1,4", static words => words.Dead, static (words, text) => words with { Dead = text }),
    ];

    public static ImmutableSortedSet<string> Keys { get; } = [.. Parameters.Select(static parameter => parameter.Key)];

    /// <param name="read">Returns a key's values. Each key must occur at most once (see <see cref="Repeated"/>).</param>
    public static QuorumWords Words(Func<string, StringValues> read) =>
        Parameters.Aggregate(Usual, (words, parameter) => read(parameter.Key).ToString() is { Length: > 0 } text ? parameter.Set(words, text) : words);

    /// <summary>Returns an error message for each unknown key. Case is ignored, as it is when a query string is read.</summary>
    /// <param name="also">Additional keys to allow, which the caller handles.</param>
    public static IEnumerable<string> Unknown(IEnumerable<string> keys, params string[] also) =>
        keys.Except(Keys.Concat(also), StringComparer.OrdinalIgnoreCase)
            .Select(key => $"there is no parameter '{Quoted.Of(key)}'; the parameters are {string.Join(", ", Keys.Concat(also))}");

    /// <summary>Returns an error message for each repeated key, since it is ambiguous.</summary>
    public static IEnumerable<string> Repeated(Func<string, StringValues> read) =>
        Parameters.Where(parameter => read(parameter.Key).Count > 1).Select(static parameter => SaidTwice(parameter.Key));

    public static string SaidTwice(string key) => $"{key} appears more than once; for several data centres write n=3,3";

    /// <summary>Returns the query string for a question. It omits default values to keep links short.</summary>
    public static string Link(QuorumQuestion question)
    {
        var words = question.ToWords();
        var first = question.Layout.Datacenters[0].Name;
        words = words with { ReadFrom = words.ReadFrom == first ? null : words.ReadFrom, WriteFrom = words.WriteFrom == first ? null : words.WriteFrom };
        var parts = Parameters
            .Where(parameter => parameter.Get(words) != parameter.Get(Usual))
            .Select(parameter => $"{parameter.Key}={Escape(parameter.Get(words))}");
        return string.Join('&', parts) is { Length: > 0 } query ? $"?{query}" : "";
    }

    // Commas and colons are legal in a query string, and easier to read unescaped.
    private static string Escape(string text) => Uri.EscapeDataString(text).Replace("%2C", ",", StringComparison.Ordinal).Replace("%3A", ":", StringComparison.Ordinal);
}

internal sealed record QuorumParameter(
    string Key, string Description, string Example, Func<QuorumWords, string> Get, Func<QuorumWords, string, QuorumWords> Set);
