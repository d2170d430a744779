using System.Collections.Immutable;

namespace Coterie.Cql.Plans;

/// <summary>All combinations of the values of several key columns, the first column varying slowest. Columns that are restricted as a tuple vary together.</summary>
internal static class KeyCombinations
{
    /// <exception cref="CqlInvalidException">There are more combinations than <see cref="Limits.InValuesMax"/>.</exception>
    public static List<byte[][]> Of(ImmutableArray<KeyPart> parts, scoped in TermContext context)
    {
        List<byte[][]> combinations = [[]];
        for (var i = 0; i < parts.Length;)
        {
            var next = parts[i].Tuples is { } tuples ? tuples.Values(context) : parts[i].Values(context).ConvertAll(static value => (byte[][])[value]);
            var count = (long)combinations.Count * next.Count;
            if (count > Limits.InValuesMax)
            {
                throw new CqlInvalidException(
                    $"IN on {parts[i].Column.Name} asks for {count} keys in all; at most {Limits.InValuesMax} are supported");
            }

            combinations = [.. combinations.SelectMany(_ => next, static (left, right) => (byte[][])[.. left, .. right])];
            i += parts[i].Tuples?.Length ?? 1;
        }

        CheckBytes(combinations.Sum(static values => values.Sum(static value => (long)value.Length)));
        return combinations;
    }

    /// <summary>Checks the total size of an IN's keys before they are built, since each value in the request is copied into many keys.</summary>
    public static void CheckBytes(long bytes)
    {
        if (bytes > Limits.InKeyBytesMax)
        {
            throw new CqlInvalidException($"IN asks for keys of {bytes} bytes in all; at most {Limits.InKeyBytesMax} are supported");
        }
    }
}
