using System.Text;
using System.Text.RegularExpressions;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Schema;

/// <summary>A script without the parts that undo it. Other migration tools keep both in one file, and mark them with comments.</summary>
/// <param name="Text">The script without those parts. Every statement is still in its line.</param>
/// <param name="UndoLine">The line in which the first undoing part begins; null if there is none.</param>
/// <param name="IsDoubtful">Whether the comments that mark the parts may also be ordinary ones.</param>
internal sealed partial record ForwardPart(string Text, int? UndoLine, bool IsDoubtful)
{
    public static ForwardPart Of(string script)
    {
        script = script.TrimStart('\uFEFF');
        var markers = MarkersOf(script).ToList();

        // Without a marker for the forward part, a comment such as "down: for maintenance" is an ordinary one.
        if (!markers.Exists(static marker => marker.Kind == MarkerKind.Up || marker is { Kind: MarkerKind.Down, IsCertain: true }))
        {
            return new ForwardPart(script, null, IsDoubtful: false);
        }

        var isCertain = markers.Exists(static marker => marker.IsCertain);
        var firstUndo = markers.Find(static marker => marker.Kind == MarkerKind.Down);
        var undoLine = firstUndo is null ? (int?)null : LineEnd().Count(script.AsSpan(0, firstUndo.Start)) + 1;
        return new ForwardPart(isCertain ? Cut(script, markers) : script, undoLine, IsDoubtful: !isCertain && undoLine is not null);
    }

    /// <summary>For a script that is read line by line: whether an undoing part may begin with this line.</summary>
    /// <param name="hasForwardMarker">Whether an earlier line has marked the forward part. This line may set it.</param>
    public static bool BeginsUndo(string line, ref bool hasForwardMarker)
    {
        var marker = line.AsSpan().TrimStart().StartsWith("--") ? MarkersOf(line).FirstOrDefault() : null;
        hasForwardMarker |= marker?.Kind == MarkerKind.Up;
        return marker?.Kind == MarkerKind.Down && (marker.IsCertain || hasForwardMarker);
    }

    /// <summary>Leaves only the line ends of the undoing parts. Each marker ends a statement, because Pillar needs no semicolons.</summary>
    private static string Cut(string script, List<Marker> markers)
    {
        var (text, start, isUndo) = (new StringBuilder(), 0, false);
        foreach (var marker in markers)
        {
            text.Append(Part(start..marker.Start)).Append(';');

            // A comment that may be an ordinary one must not end an undoing part.
            isUndo = marker.Kind == MarkerKind.Down || (isUndo && marker is not { Kind: MarkerKind.Up, IsCertain: true });
            start = marker.End;
        }

        return text.Append(Part(start..)).ToString();

        string Part(Range range) => isUndo ? new string('\n', LineEnd().Count(script.AsSpan(range))) : script[range];
    }

    /// <summary>Finds the markers that have a line of their own. Within brackets, a comment describes a column or a value.</summary>
    private static IEnumerable<Marker> MarkersOf(string script)
    {
        var depth = 0;
        foreach (var token in StatementShape.TokensAndCommentsOf(script))
        {
            depth = token.Value switch { "(" or "{" or "[" => depth + 1, ")" or "}" or "]" => depth - 1, ";" => 0, _ => depth };
            if (depth <= 0 && script.AsSpan(0, token.Index).TrimEnd(" \t") is [] or [.., '\n' or '\r']
                && MarkerText().Match(token.Value) is { Success: true } match)
            {
                var kind = Enum.Parse<MarkerKind>(match.Groups["kind"].Value, ignoreCase: true);
                yield return new Marker(kind, IsCertain: !match.Groups["plain"].Success, token.Index, token.Index + token.Length);
            }
        }
    }

    [GeneratedRegex("""
        ^--\s*(
            (\+goose\s+ | \+migrate\s+ | migrate:\s* | !) (?<kind>up|down) s?\b.*  # goose, sql-migrate, dbmate, Play
            | (?<kind>up|down) (\s*: | \s+migration) \s*                           # Pillar, node-pg-migrate
            | (?<plain> (?<kind>up|down) \s*(:.*)? | (?<kind>stage) \s*:\s*[0-9]+\s* )
        )$
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex MarkerText();

    [GeneratedRegex(@"\r\n?|\n")]
    private static partial Regex LineEnd();

    private enum MarkerKind
    {
        Up,
        Down,

        /// <summary>Pillar's mark between two statements of a part.</summary>
        Stage,
    }

    /// <param name="IsCertain">Whether only a migration tool's convention explains the comment.</param>
    private sealed record Marker(MarkerKind Kind, bool IsCertain, int Start, int End);
}
