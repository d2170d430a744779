using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Coterie.Guards;

/// <summary>Finds the conditions of a source file, and which of their values are guards. docs/mutations.md lists the rules.</summary>
internal static class Conditions
{
    /// <summary>Returns the tests of statements and expressions, split at <c>&amp;&amp;</c> and <c>||</c>, in source order.</summary>
    public static List<ExpressionSyntax> In(SyntaxNode root) =>
    [
        .. root.DescendantNodes().SelectMany(TestsOf).Select(static test => Unwrap(test, value: true).Expression)
            .Where(static test => !IsLogical(test) && test is not LiteralExpressionSyntax)
            .OrderBy(static test => test.SpanStart).ThenByDescending(static test => test.Span.Length),
    ];

    /// <summary>Returns the conditions that guard something, each with the value at which it does.</summary>
    public static HashSet<(ExpressionSyntax Condition, bool Value)> GuardsIn(SyntaxNode root) =>
    [
        .. root.DescendantNodes().SelectMany(node => TestsOf(node).SelectMany(test => Deciding(test, GuardingValue(node))))
            .Where(static guard => !Assigns(guard.Condition, !guard.Value)),
    ];

    private static ExpressionSyntax[] TestsOf(SyntaxNode node) => node switch
    {
        IfStatementSyntax statement => [statement.Condition],
        ConditionalExpressionSyntax choice => [choice.Condition],
        WhenClauseSyntax clause => [clause.Condition],
        WhileStatementSyntax loop => [loop.Condition],
        DoStatementSyntax loop => [loop.Condition],
        ForStatementSyntax { Condition: { } condition } => [condition],
        BinaryExpressionSyntax both when IsLogical(both) => [both.Left, both.Right],
        _ => [],
    };

    /// <summary>The value with which a test of this node makes the code do less. Null for a loop, which would only never end.</summary>
    private static bool? GuardingValue(SyntaxNode node) => node switch
    {
        IfStatementSyntax { Else: null } statement => Exits(statement.Statement),
        IfStatementSyntax statement => statement.Statement.Span.Length < statement.Else.Statement.Span.Length,
        ConditionalExpressionSyntax choice => choice.WhenTrue.Span.Length < choice.WhenFalse.Span.Length,
        WhenClauseSyntax => false,
        BinaryExpressionSyntax both => both.IsKind(SyntaxKind.LogicalOrExpression),
        _ => null,
    };

    private static bool Exits(StatementSyntax? statement) => statement is BlockSyntax block
        ? Exits(block.Statements.LastOrDefault())
        : statement is ReturnStatementSyntax or ThrowStatementSyntax or ContinueStatementSyntax or BreakStatementSyntax
            || statement.IsKind(SyntaxKind.YieldBreakStatement);

    /// <summary>
    /// Finds the condition that gives a test this value. <c>a &amp;&amp; b</c> is never true if <c>b</c> never is. It has two ways to be
    /// false, which are the guards of its operands.
    /// </summary>
    private static (ExpressionSyntax Condition, bool Value)[] Deciding(ExpressionSyntax test, bool? guarding)
    {
        if (guarding is null)
        {
            return [];
        }

        var (inner, value) = Unwrap(test, guarding.Value);
        return inner is not BinaryExpressionSyntax both || !IsLogical(both) ? [(inner, value)]
            : both.IsKind(SyntaxKind.LogicalAndExpression) == value ? Deciding(both.Right, value)
            : [];
    }

    /// <summary>Removes parentheses and negations, and returns the value that the rest has when the whole has the given one.</summary>
    private static (ExpressionSyntax Expression, bool Value) Unwrap(ExpressionSyntax test, bool value) => test switch
    {
        ParenthesizedExpressionSyntax inner => Unwrap(inner.Expression, value),
        PrefixUnaryExpressionSyntax not when not.IsKind(SyntaxKind.LogicalNotExpression) => Unwrap(not.Operand, !value),
        _ => (test, value),
    };

    private static bool IsLogical(ExpressionSyntax test) =>
        test.Kind() is SyntaxKind.LogicalAndExpression or SyntaxKind.LogicalOrExpression;

    /// <summary>Whether a variable is set only if the condition has this value. Forcing that value would leave it unset.</summary>
    private static bool Assigns(ExpressionSyntax condition, bool value)
    {
        var variables = condition.DescendantNodes(static node => node is not AnonymousFunctionExpressionSyntax).Where(static node =>
            node is SingleVariableDesignationSyntax || (node is ArgumentSyntax one && one.RefKindKeyword.IsKind(SyntaxKind.OutKeyword)));
        return variables.Any() && condition switch
        {
            IsPatternExpressionSyntax test when variables.All(test.Pattern.Contains) => value != test.Pattern is UnaryPatternSyntax,
            InvocationExpressionSyntax => value,
            _ => true,
        };
    }
}
