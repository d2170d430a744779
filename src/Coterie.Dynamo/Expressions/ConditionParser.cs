namespace Coterie.Dynamo.Expressions;

/// <summary>Parses conditions, filters and key conditions. NOT binds more tightly than AND, and AND more than OR.</summary>
internal sealed class ConditionParser(ExpressionReader reader)
{
    private static readonly (string Sign, Comparator Comparator)[] Signs =
        [("=", Comparator.Equal), ("<>", Comparator.Unequal), ("<", Comparator.Less), ("<=", Comparator.AtMost), (">", Comparator.Greater), (">=", Comparator.AtLeast)];

    /// <summary>The condition inside the most recently closed parentheses, used to detect redundant pairs.</summary>
    private Condition? _enclosed;
    private int _depth;

    public static Condition Parse(ExpressionReader reader) => reader.AtEnd(new ConditionParser(reader).Alternatives());

    private static bool Compares(ReadOnlySpan<char> token) =>
        token is ['=' or '<' or '>', ..] || token.Equals("BETWEEN", StringComparison.OrdinalIgnoreCase) || token.Equals("IN", StringComparison.OrdinalIgnoreCase);

    private Condition Alternatives()
    {
        var condition = Conjunction();
        while (reader.TryTakeOperator("OR"))
        {
            condition = new Or(condition, Conjunction());
        }

        return condition;
    }

    private Condition Conjunction()
    {
        var condition = Negation();
        while (reader.TryTakeOperator("AND"))
        {
            condition = new And(condition, Negation());
        }

        return condition;
    }

    private Condition Negation() =>
        reader.TryTakeOperator("NOT") ? new Not(Negation())
        : reader.Token == "(" && !Compares(reader.AfterParentheses) ? Enclosed()
        : reader.IsCall && reader.Token != "size" ? Function()
        : Operator(Operand());

    /// <summary>Parses a condition in parentheses. Rejects redundant pairs: doubled ones, or nesting deeper than the operator limit.</summary>
    private Condition Enclosed()
    {
        reader.Expect("(");
        var inner = ++_depth > DynamoLimits.OperatorsMax ? null : Alternatives();
        if (inner is null || ReferenceEquals(inner, _enclosed))
        {
            throw RedundantParentheses();
        }

        reader.Expect(")");
        _depth--;
        return _enclosed = inner;
    }

    private Condition Function() => reader.Token switch
    {
        "attribute_exists" => Exists(),
        "attribute_not_exists" => new Not(Exists()),
        "attribute_type" => OfTwo(Comparator.HasType),
        "begins_with" => OfTwo(Comparator.BeginsWith),
        "contains" => OfTwo(Comparator.Contains),
        _ => throw reader.UnknownFunction(),
    };

    private Comparison Exists()
    {
        var name = reader.Token;
        return Comparison.Of(Comparator.Exists, reader.RequirePath(reader.Call(1, Operand)[0], name), [], reader.Invalid);
    }

    private Comparison OfTwo(Comparator comparator)
    {
        var arguments = reader.Call(2, Operand);
        return Comparison.Of(comparator, arguments[0], [arguments[1]], reader.Invalid);
    }

    private Comparison Operator(Operand subject)
    {
        if (reader.TryTakeOperator("BETWEEN"))
        {
            var low = Operand();
            reader.Expect("AND");
            return Comparison.Of(Comparator.Between, subject, [low, Operand()], reader.Invalid);
        }

        if (reader.TryTakeOperator("IN"))
        {
            reader.Expect("(");
            var candidates = reader.List(Operand);
            reader.Expect(")");
            return candidates.Length <= DynamoLimits.InOperandsMax ? Comparison.Of(Comparator.In, subject, candidates, reader.Invalid)
                : throw reader.Invalid($"The IN operator is provided with too many operands; number of operands: {candidates.Length}");
        }

        return Array.Find(Signs, sign => reader.TryTakeOperator(sign.Sign)) is (not null, var comparator)
            ? Comparison.Of(comparator, subject, [Operand()], reader.Invalid)
            : throw reader.SyntaxError();
    }

    private Operand Operand()
    {
        if (reader.TryTake("("))
        {
            var enclosed = reader.Token == "(" ? throw RedundantParentheses() : Operand();
            reader.Expect(")");
            return enclosed;
        }

        if (!reader.IsCall)
        {
            return reader.PathOrConstant();
        }

        var size = reader.Token == "size" ? new SizeOf(reader.Call(1, Operand)[0]) : throw reader.UnknownFunction();
        return size.Subject is SizeOf || (size.Subject is Constant && size.Evaluate(Model.Items.Item.Empty) is null)
            ? throw reader.Invalid("Incorrect operand type for operator or function; operator or function: size")
            : size;
    }

    private DynamoException RedundantParentheses() => reader.Invalid("The expression has redundant parentheses;");
}
