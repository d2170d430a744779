using Coterie.Model.Schema;

namespace Coterie.Cql.TextSearch;

/// <summary>The normalization and tokenization that an index applies to text before comparing it.</summary>
internal abstract class TextAnalysis
{
    /// <summary>Whether text is split into tokens. If so, = is unsupported, and LIKE must match each token of its pattern.</summary>
    public virtual bool Splits => false;

    /// <summary>The index's analysis; null if text is compared unchanged.</summary>
    public static TextAnalysis? Of(IndexSchema index) => index.Kind switch
    {
        IndexKind.Attached => LetterAnalysis.Of(index.Options),
        IndexKind.Patterns => PatternAnalysis.Of(index.Options),
        _ => null,
    };

    /// <summary>The normalized tokens of a text.</summary>
    public abstract IEnumerable<string> Apply(string text);
}
