using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Cql.Scripts;

/// <summary>
/// Tracks whether the rows in a script are inside quotes, assuming one escape character. Also looks for another COPY FROM STDIN outside the
/// quotes.
/// </summary>
internal sealed partial class RowScanner(IReadOnlyDictionary<string, string> options, char? escape)
{
    private readonly char _quote = options.GetValueOrDefault("QUOTE") is [var quote] ? quote : '"';
    private readonly string _delimiters = options.GetValueOrDefault("DELIMITER") is [_] delimiter ? delimiter : ",;|\t";
    private readonly StringBuilder _unquoted = new();

    private bool _hasCopyWord;
    private bool _endsWithFrom;

    public bool IsInQuotes { get; private set; }

    public bool HasMisplacedQuote { get; private set; }

    public bool IsValid => !IsInQuotes && !HasMisplacedQuote;

    public bool HasCopy { get; private set; }

    /// <param name="trustsQuotes">False to look for a COPY inside quotes too.</param>
    public void Add(string line, bool trustsQuotes)
    {
        TrackQuotes(line);
        if (_hasCopyWord || line.Contains("COPY", StringComparison.OrdinalIgnoreCase))
        {
            var code = StringOrComment().Replace(trustsQuotes ? _unquoted.ToString() : line, " ").Trim();
            _hasCopyWord |= CopyWord().IsMatch(code);
            HasCopy |= _hasCopyWord && FromStdin().IsMatch(_endsWithFrom ? $"FROM {code}" : code);
            _endsWithFrom = code.Length == 0 ? _endsWithFrom : code.EndsWith("FROM", StringComparison.OrdinalIgnoreCase);
        }
    }

    private void TrackQuotes(string line)
    {
        // A quote opens at the start of a field, and directly after a closing quote, where the two stand for one.
        var (mayOpen, isClosed) = (true, false);
        _unquoted.Clear();
        for (var i = 0; i < line.Length; i++)
        {
            if (!IsInQuotes)
            {
                _unquoted.Append(line[i]);
            }

            if (line[i] == _quote)
            {
                HasMisplacedQuote |= !IsInQuotes && !mayOpen;
                (IsInQuotes, mayOpen, isClosed) = (!IsInQuotes && mayOpen, IsInQuotes, IsInQuotes);
            }
            else
            {
                var isDelimiter = _delimiters.Contains(line[i], StringComparison.Ordinal);
                isClosed &= !isDelimiter;
                HasMisplacedQuote |= isClosed && !char.IsWhiteSpace(line[i]);
                mayOpen = isDelimiter || (mayOpen && line[i] == ' ');
                i += line[i] == escape ? 1 : 0;
            }
        }
    }

    [GeneratedRegex(@"'[^']*'|/\*.*?(\*/|$)|(--|//).*")]
    private static partial Regex StringOrComment();

    [GeneratedRegex("""(\A|;|\*/)\s*COPY([\s"]|\z)""", RegexOptions.IgnoreCase)]
    private static partial Regex CopyWord();

    [GeneratedRegex(@"\bFROM\s+STDIN\b", RegexOptions.IgnoreCase)]
    private static partial Regex FromStdin();
}
