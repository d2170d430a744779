using System.Buffers;
using System.Collections.Frozen;

namespace Coterie.Cql.TextSearch;

/// <summary>
/// The Porter2 stemmer for English ("running" and "runs" become "run"), as in Cassandra's SASI, so that the same words match. Only
/// lower-case endings are recognised.
/// </summary>
internal static class EnglishStems
{
    private static readonly FrozenDictionary<string, string> Exceptions = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["skis"] = "ski", ["skies"] = "sky", ["dying"] = "die", ["lying"] = "lie", ["tying"] = "tie", ["idly"] = "idl", ["gently"] = "gentl", ["ugly"] = "ugli", ["early"] = "earli", ["only"] = "onli",
        ["singly"] = "singl", ["sky"] = "sky", ["news"] = "news", ["howe"] = "howe", ["atlas"] = "atlas", ["cosmos"] = "cosmos", ["bias"] = "bias", ["andes"] = "andes",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly SearchValues<char> Vowels = SearchValues.Create("aeiouy");

    private static readonly FrozenSet<string> Kept = FrozenSet.Create(StringComparer.Ordinal, "inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed");

    private static readonly string[] Doubles = ["bb", "dd", "ff", "gg", "mm", "nn", "pp", "rr", "tt"];

    /// <summary>The suffixes of step 2, longest first. Only the first match is considered, whether or not it is replaced.</summary>
    private static readonly (string Ending, string Stem)[] Second =
    [
        ("ization", "ize"), ("ational", "ate"), ("fulness", "ful"), ("ousness", "ous"), ("iveness", "ive"), ("tional", "tion"),
        ("biliti", "ble"), ("lessli", "less"), ("entli", "ent"), ("ation", "ate"), ("alism", "al"),
        ("aliti", "al"), ("ousli", "ous"), ("iviti", "ive"), ("fulli", "ful"), ("enci", "ence"), ("anci", "ance"),
        ("abli", "able"), ("izer", "ize"), ("ator", "ate"), ("alli", "al"), ("bli", "ble"), ("ogi", "og"), ("li", ""),
    ];

    private static readonly (string Ending, string Stem)[] Third =
        [("ational", "ate"), ("tional", "tion"), ("alize", "al"), ("icate", "ic"), ("iciti", "ic"), ("ative", ""), ("ical", "ic"), ("ness", ""), ("ful", "")];

    private static readonly string[] Fourth = ["ement", "ance", "ence", "able", "ible", "ment", "ant", "ent", "ism", "ate", "iti", "ous", "ive", "ize", "ion", "al", "er", "ic"];

    public static string Of(string word)
    {
        if (word.Length <= 2)
        {
            return word;
        }

        if (Exceptions.TryGetValue(word, out var stem))
        {
            return stem;
        }

        word = WithConsonants(word[0] == '\'' ? word[1..] : word);
        var first = FirstRegion(word);
        var second = RegionAfter(word, first);
        word = WithoutPlural(WithoutPossessive(word));
        if (Kept.Contains(word))
        {
            return word;
        }

        word = WithoutVerbEnding(word, first);
        word = word.Length > 2 && word[^1] is 'y' or 'Y' && !IsVowel(word[^2]) ? word[..^1] + "i" : word;
        word = Replace(word, first, Second, static (ending, before) => ending switch { "ogi" => before.EndsWith('l'), "li" => before.Length > 0 && "cdeghkmnrt".Contains(before[^1]), _ => true });
        word = Replace(word, first, Third, (ending, before) => ending != "ative" || before.Length >= second);
        word = Replace(word, second, [.. Fourth.Select(static ending => (ending, ""))], static (ending, before) => ending != "ion" || before.EndsWith('s') || before.EndsWith('t'));
        return WithoutLast(word, first, second).Replace('Y', 'y');
    }

    private static bool IsVowel(char letter) => Vowels.Contains(letter);

    /// <summary>Marks each y that is a consonant (at the start, or after a vowel) as Y.</summary>
    private static string WithConsonants(string word) =>
        string.Concat(word.Select((letter, i) => letter == 'y' && (i == 0 || (IsVowel(word[i - 1]) && !(word[i - 1] == 'y' && (i == 1 || IsVowel(word[i - 2]))))) ? 'Y' : letter));

    /// <summary>The start of a Porter2 region: the index after the first consonant that follows a vowel.</summary>
    private static int RegionAfter(string word, int from)
    {
        for (var i = from + 1; i < word.Length; i++)
        {
            if (IsVowel(word[i - 1]) && !IsVowel(word[i]))
            {
                return i + 1;
            }
        }

        return word.Length;
    }

    private static int FirstRegion(string word) =>
        word.StartsWith("gener", StringComparison.Ordinal) || word.StartsWith("arsen", StringComparison.Ordinal) ? 5 : word.StartsWith("commun", StringComparison.Ordinal) ? 6 : RegionAfter(word, 0);

    private static string WithoutPossessive(string word)
    {
        foreach (var ending in (string[])["'s'", "'s", "'"])
        {
            if (word.EndsWith(ending, StringComparison.Ordinal))
            {
                return word[..^ending.Length];
            }
        }

        return word;
    }

    private static string WithoutPlural(string word)
    {
        bool Ends(string ending) => word.EndsWith(ending, StringComparison.Ordinal);
        return Ends("sses") ? word[..^2]
            : Ends("ied") || Ends("ies") ? word[..^(word.Length > 4 ? 2 : 1)]
            : Ends("us") || Ends("ss") || !Ends("s") ? word
            : word.AsSpan(0, Math.Max(0, word.Length - 2)).ContainsAny(Vowels) ? word[..^1]
            : word;
    }

    private static string WithoutVerbEnding(string word, int first)
    {
        foreach (var ending in (string[])["eedly", "ingly", "edly", "eed", "ing", "ed"])
        {
            if (!word.EndsWith(ending, StringComparison.Ordinal))
            {
                continue;
            }

            var before = word[..^ending.Length];
            if (ending.StartsWith("ee", StringComparison.Ordinal))
            {
                return before.Length >= first ? before + "ee" : word;
            }

            return !before.AsSpan().ContainsAny(Vowels) ? word
                : before.EndsWith("at", StringComparison.Ordinal) || before.EndsWith("bl", StringComparison.Ordinal) || before.EndsWith("iz", StringComparison.Ordinal) ? before + "e"
                : Doubles.Any(twice => before.EndsWith(twice, StringComparison.Ordinal)) ? before[..^1]
                : before.Length <= first && EndsShort(before) ? before + "e"
                : before;
        }

        return word;
    }

    /// <summary>Whether the word ends in a short syllable: consonant-vowel-consonant (not w, x, Y), or is vowel-consonant.</summary>
    private static bool EndsShort(string word) => word.Length == 2 ? IsVowel(word[0]) && !IsVowel(word[1])
        : word.Length > 2 && !IsVowel(word[^3]) && IsVowel(word[^2]) && !IsVowel(word[^1]) && word[^1] is not ('w' or 'x' or 'Y');

    private static string Replace(string word, int region, (string Ending, string Stem)[] endings, Func<string, string, bool> isAllowed)
    {
        foreach (var (ending, stem) in endings)
        {
            if (word.EndsWith(ending, StringComparison.Ordinal))
            {
                var before = word[..^ending.Length];
                return before.Length >= region && isAllowed(ending, before) ? before + stem : word;
            }
        }

        return word;
    }

    private static string WithoutLast(string word, int first, int second) => word switch
    {
        [.., 'e'] when word.Length - 1 >= second || (word.Length - 1 >= first && !EndsShort(word[..^1])) => word[..^1],
        [.., 'l', 'l'] when word.Length - 1 >= second => word[..^1],
        _ => word,
    };
}
