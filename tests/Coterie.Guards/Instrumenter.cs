using System.Text;
using System.Text.RegularExpressions;
using Coterie.Guards.Injected;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Coterie.Guards;

/// <summary>Routes every condition of a source file through <see cref="Switches"/>, and collects the branches of all files.</summary>
internal sealed partial class Instrumenter
{
    private readonly List<Branch> _branches = [];

    /// <summary>The branches so far, each at the index of its number.</summary>
    public IReadOnlyList<Branch> Branches => _branches;

    /// <summary>Returns the rewritten source, in which every line keeps its number.</summary>
    public string Rewrite(string file, string source)
    {
        var root = CSharpSyntaxTree.ParseText(source).GetRoot();
        var guards = Conditions.GuardsIn(root);
        var occurrences = new Dictionary<(string, string), int>();
        var insertions = new List<(int Position, int Order, string Text)>();
        foreach (var condition in Conditions.In(root))
        {
            var (member, text) = (MemberOf(condition), Spaces().Replace(condition.ToString(), " "));
            var occurrence = occurrences[(member, text)] = occurrences.GetValueOrDefault((member, text)) + 1;
            var line = condition.GetLocation().GetLineSpan().StartLinePosition.Line + 1;
            var (whenTrue, whenFalse) = (Add(value: true), Add(value: false));

            insertions.Add((condition.SpanStart, whenTrue.Number, "(("));
            insertions.Add((condition.Span.End, -whenTrue.Number, $") {Switch(whenTrue, whenFalse)})"));

            Branch Add(bool value)
            {
                var name = occurrence == 1 ? text : $"{text} #{occurrence}";
                _branches.Add(new(_branches.Count, file, line, member, name, value, guards.Contains((condition, value))));
                return _branches[^1];
            }
        }

        var result = new StringBuilder(source);
        foreach (var (position, _, text) in insertions.OrderDescending())
        {
            result.Insert(position, text);
        }

        return _branches.Count <= Switches.BranchesMax ? result.ToString() : throw new GuardsException("Raise Switches.BranchesMax.");
    }

    /// <summary>
    /// Returns the operators that follow a condition. A branch that is no guard gets a constant, which shows the compiler that the value
    /// cannot change, so that the variables of a pattern stay definitely assigned.
    /// </summary>
    private static string Switch(Branch whenTrue, Branch whenFalse)
    {
        var takes = $"global::{typeof(Switches).FullName}.{nameof(Switches.Takes)}";
        return $"&& ({takes}({whenTrue.Number}){(whenTrue.IsGuard ? "" : " || true")}) "
            + $"|| (!{takes}({whenFalse.Number}){(whenFalse.IsGuard ? "" : " && false")})";
    }

    private static string MemberOf(SyntaxNode node) => node.Ancestors().Select(static parent => parent switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        _ => null,
    }).First(static name => name is not null)!;

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
