using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>Parses the condition of a WHERE clause. NOT binds more tightly than AND, and AND more than OR.</summary>
internal sealed class WhereParser(StatementReader reader, ValueParser values)
{
    /// <summary>Each sign's comparator, and the one that means the same with the operands swapped.</summary>
    private static readonly (string Sign, Comparator Comparator, Comparator Swapped)[] Signs =
    [
        ("=", Comparator.Equal, Comparator.Equal), ("<>", Comparator.Unequal, Comparator.Unequal), ("!=", Comparator.Unequal, Comparator.Unequal),
        ("<", Comparator.Less, Comparator.Greater), ("<=", Comparator.AtMost, Comparator.AtLeast),
        (">", Comparator.Greater, Comparator.Less), (">=", Comparator.AtLeast, Comparator.AtMost),
    ];

    private static readonly (string Word, ItemKind Kind)[] Types = [("NULL", ItemKind.NULL), ("BOOL", ItemKind.BOOL), ("STRING", ItemKind.S)];

    private bool BeginsCondition => reader.Token == "(" || reader.Is("NOT") || (reader.IsCall && !reader.Is("size"));

    public static Comparison Compare(Comparator comparator, Operand subject, params ImmutableArray<Operand> others) =>
        Comparison.Of(comparator, subject, others, DynamoException.Validation);

    public Condition Alternatives()
    {
        var condition = Conjunction();
        while (reader.TryTakeOperator("OR"))
        {
            condition = new Or(condition, Conjunction());
        }

        return condition;
    }

    private static Condition NegatedIf(bool isNegated, Condition condition) => isNegated ? new Not(condition) : condition;

    private static Condition WithSign(Comparator sign, Condition equality) => sign is Comparator.Equal or Comparator.Unequal
        ? NegatedIf(sign == Comparator.Unequal, equality)
        : throw DynamoException.Validation("A condition can be compared only by = or <>");

    /// <summary>Holds if the operand is a Boolean with the condition's value.</summary>
    private static Condition Equal(Operand operand, Condition condition) => operand switch
    {
        Constant { Value: { Kind: ItemKind.BOOL } value } => NegatedIf(!value.IsTrue, condition),
        Constant or SizeOf => throw DynamoException.Validation("A condition can be compared only with TRUE or FALSE"),
        _ => new And(
            Compare(Comparator.HasType, operand, new Constant(ItemValue.Of(nameof(ItemKind.BOOL)))),
            new Equivalence(Compare(Comparator.Equal, operand, new Constant(ItemValue.Of(true))), condition)),
    };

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
        : BeginsCondition ? Compared(EnclosedOrFunction())
        : Operator(Operand());

    /// <summary>Parses a condition that is one side of a comparison.</summary>
    private Condition EnclosedOrFunction() =>
        reader.TryTakeOperator("NOT") ? new Not(EnclosedOrFunction()) : reader.Token == "(" ? reader.Enclosed(Alternatives) : Function();

    private Condition Function() =>
        reader.TryTakeOperator("attribute_exists") ? Compare(Comparator.Exists, reader.Enclosed(reader.Path))
        : reader.TryTakeOperator("attribute_not_exists") ? new Not(Compare(Comparator.Exists, reader.Enclosed(reader.Path)))
        : reader.TryTakeOperator("attribute_type") ? OfTwo(Comparator.HasType)
        : reader.TryTakeOperator("begins_with") ? OfTwo(Comparator.BeginsWith)
        : reader.TryTakeOperator("contains") ? OfTwo(Comparator.Contains)
        : throw reader.UnknownFunction();

    private Comparison OfTwo(Comparator comparator) => reader.Enclosed(() => Compare(comparator, Operand(), reader.After(",", Operand)));

    /// <summary>Parses the comparison that may follow a condition.</summary>
    private Condition Compared(Condition condition) => Array.Find(Signs, one => reader.TryTakeOperator(one.Sign)) is (not null, var sign, _)
        ? WithSign(sign, BeginsCondition ? new Equivalence(condition, EnclosedOrFunction()) : Equal(Operand(), condition))
        : condition;

    /// <summary>Parses an operator and its other operands. A constant on the left changes sides, so that key conditions have one form.</summary>
    private Condition Operator(Operand subject)
    {
        if (Array.Find(Signs, sign => reader.TryTakeOperator(sign.Sign)) is (not null, var comparator, var swapped))
        {
            return BeginsCondition ? WithSign(comparator, Equal(subject, EnclosedOrFunction()))
                : subject is Constant ? Compare(swapped, Operand(), subject)
                : Compare(comparator, subject, Operand());
        }

        return reader.TryTakeOperator("IS") ? NegatedIf(reader.TryTakeOperator("NOT"), TypeTest(subject)) : NegatedIf(reader.TryTakeOperator("NOT"), BetweenOrIn(subject));
    }

    private Condition TypeTest(Operand subject) =>
        reader.TryTake("MISSING") ? new Not(Compare(Comparator.Exists, subject))
        : Array.Find(Types, type => reader.TryTake(type.Word)) is (not null, var kind) ? Compare(Comparator.HasType, subject, new Constant(ItemValue.Of(kind.ToString())))
        : throw reader.Expected("MISSING, NULL, BOOL or STRING");

    private Comparison BetweenOrIn(Operand subject)
    {
        if (reader.TryTakeOperator("BETWEEN"))
        {
            return Compare(Comparator.Between, subject, Operand(), reader.After("AND", Operand));
        }

        var closing = !reader.TryTakeOperator("IN") ? throw reader.Expected("a comparison")
            : reader.TryTake("[") ? "]"
            : reader.TryTake("(") ? ")"
            : throw reader.Expected("a list in brackets");
        var candidates = reader.ListUntil(closing, Operand);
        return candidates.Length is > 0 and <= DynamoLimits.InOperandsMax ? Compare(Comparator.In, subject, candidates)
            : throw DynamoException.Validation($"The IN operator must have 1 to {DynamoLimits.InOperandsMax} operands; number of operands: {candidates.Length}");
    }

    private Operand Operand() => reader.IsCall && reader.TryTakeOperator("size") ? new SizeOf(reader.Enclosed(reader.Path)) : values.PathOrConstant();
}
