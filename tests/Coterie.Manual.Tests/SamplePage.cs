using System.Text.RegularExpressions;
using Markdig;
using Markdig.Syntax;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Coterie.Manual.Tests;

/// <summary>A Markdown page, whose C# blocks form programs as docs/HACKING.md describes.</summary>
internal sealed partial class SamplePage(string path)
{
    private readonly string _text = File.ReadAllText(path);

    /// <summary>The page's C# blocks. Each is padded with empty lines, so that it has the page's line numbers.</summary>
    public IEnumerable<CompilationUnitSyntax> Blocks => Markdown.Parse(_text).Descendants<FencedCodeBlock>()
        .Where(static block => block.Info?.ToUpperInvariant() is "CSHARP" or "CS" or "C#")
        .Select(block => CSharpSyntaxTree.ParseText(new string('\n', block.Line + 1) + block.Lines, path: path).GetCompilationUnitRoot());

    /// <summary>The source of each program.</summary>
    public IEnumerable<string> Programs => Parts().Select(static parts => string.Concat(parts.OrderBy(Rank).Select(WithLineNumber)));

    /// <summary>Returns the using lines, statements and types of each program, in the order of the page.</summary>
    private List<List<SyntaxNode>> Parts()
    {
        List<List<SyntaxNode>> programs = [];
        foreach (var block in Blocks)
        {
            if (programs.Count == 0 || block.Usings.Count > 0)
            {
                programs.Add([.. ContinuedParts()]);
            }

            programs[^1].AddRange(block.ChildNodes());
        }

        return programs;
    }

    private IEnumerable<SyntaxNode> ContinuedParts() => Continuation().Match(_text) is { Success: true } link
        ? new SamplePage(Path.GetFullPath(link.Groups[1].Value, Path.GetDirectoryName(path)!)).Parts()[0].OfType<MemberDeclarationSyntax>()
        : [];

    private static int Rank(SyntaxNode part) => part switch
    {
        GlobalStatementSyntax => 1,
        MemberDeclarationSyntax => 2,
        _ => 0,
    };

    private static string WithLineNumber(SyntaxNode part) =>
        $"#line {part.GetLocation().GetLineSpan().StartLinePosition.Line + 1} \"{part.SyntaxTree.FilePath}\"\n{part}\n";

    [GeneratedRegex(@"The examples? continues? \[[^\]]+\]\(([^)#]+)")]
    private static partial Regex Continuation();
}
