using System.Collections.Immutable;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>A condition, filter or key condition. Comparing incompatible types yields false, never an error.</summary>
internal abstract record Condition
{
    /// <summary>All attribute paths that the condition reads.</summary>
    public abstract IEnumerable<AttributePath> Paths { get; }

    /// <param name="item">The item to test; empty if it does not exist.</param>
    public abstract bool Holds(Item item);
}

internal sealed record And(Condition Left, Condition Right) : Condition
{
    public override IEnumerable<AttributePath> Paths => Left.Paths.Concat(Right.Paths);

    public override bool Holds(Item item) => Left.Holds(item) && Right.Holds(item);
}

internal sealed record Or(Condition Left, Condition Right) : Condition
{
    public override IEnumerable<AttributePath> Paths => Left.Paths.Concat(Right.Paths);

    public override bool Holds(Item item) => Left.Holds(item) || Right.Holds(item);
}

internal sealed record Not(Condition Inner) : Condition
{
    public override IEnumerable<AttributePath> Paths => Inner.Paths;

    public override bool Holds(Item item) => !Inner.Holds(item);
}

/// <summary>Holds if both conditions hold, or neither does.</summary>
internal sealed record Equivalence(Condition Left, Condition Right) : Condition
{
    public override IEnumerable<AttributePath> Paths => Left.Paths.Concat(Right.Paths);

    public override bool Holds(Item item) => Left.Holds(item) == Right.Holds(item);
}

internal enum Comparator : byte
{
    Equal,
    Unequal,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Between,
    In,
    BeginsWith,
    Contains,
    HasType,
    Exists,
}

/// <summary>An operator or function that compares one operand with others. Created by <see cref="Of"/>.</summary>
internal sealed record Comparison : Condition
{
    private Comparison(Comparator comparator, Operand subject, ImmutableArray<Operand> others) => (Comparator, Subject, Others) = (comparator, subject, others);

    public Comparator Comparator { get; }

    public Operand Subject { get; }

    public ImmutableArray<Operand> Others { get; }

    public override IEnumerable<AttributePath> Paths => Others.Prepend(Subject).SelectMany(static operand => operand.Paths);

    /// <summary>Creates a comparison, rejecting request values with which it could never be true.</summary>
    /// <param name="invalid">Creates the exception from a reason.</param>
    public static Comparison Of(Comparator comparator, Operand subject, ImmutableArray<Operand> others, Func<string, DynamoException> invalid)
    {
        var problem = others.Prepend(subject).OfType<Constant>().FirstOrDefault(constant => !Takes(comparator, constant.Value.Kind)) is { } misfit
            ? $"Incorrect operand type for operator or function; operator or function: {NameOf(comparator)}, operand type: {misfit.Value.Kind}"
            : (comparator, others) switch
            {
                (Comparator.BeginsWith, [SizeOf]) => "Incorrect operand type for operator or function; operator or function: begins_with, operand type: N",
                (Comparator.HasType, [not Constant]) => "The type in attribute_type must be an expression attribute value",
                (Comparator.HasType, [Constant { Value: var type }]) when type.Kind != ItemKind.S =>
                    $"Incorrect operand type for operator or function; operator or function: attribute_type, operand type: {type.Kind}",
                (Comparator.HasType, [Constant { Value.Text: var type }]) when ItemKinds.Parse(type) is null =>
                    $"Invalid attribute type name found; type: {Quoted.Of(type)}, valid types: {{B,NULL,SS,BOOL,L,BS,N,NS,S,M}}",
                (Comparator.Between, [Constant low, Constant high]) when low.Value.Kind != high.Value.Kind => "The BETWEEN operator requires same data type for lower and upper bounds",
                (Comparator.Between, [Constant low, Constant high]) when Order(low.Value, high.Value) > 0 => "The BETWEEN operator requires upper bound to be greater than or equal to lower bound",
                (_, [AttributePath other]) when other.Equals(subject) =>
                    "The first operand must be distinct from the remaining operands for this operator or function; "
                    + $"operator: {NameOf(comparator)}, first operand: {other}",
                _ => null,
            };
        return problem is null ? new Comparison(comparator, subject, others) : throw invalid(problem);
    }

    public override bool Holds(Item item)
    {
        var value = Subject.Evaluate(item);
        var other = Others.IsEmpty ? null : Others[0].Evaluate(item);
        return Comparator switch
        {
            Comparator.Unequal => value is null || !value.Equals(other),
            _ when value is null => false,
            Comparator.Exists => true,
            Comparator.In => Others.Any(one => value.Equals(one.Evaluate(item))),
            _ when other is null => false,
            Comparator.Equal => value.Equals(other),
            Comparator.Less => Order(value, other) < 0,
            Comparator.AtMost => Order(value, other) <= 0,
            Comparator.Greater => Order(value, other) > 0,
            Comparator.AtLeast => Order(value, other) >= 0,
            Comparator.Between => Order(value, other) >= 0 && Order(value, Others[1].Evaluate(item)) <= 0,
            Comparator.BeginsWith => AreStrings(value, other) && value.Bytes.Span.StartsWith(other.Bytes.Span),
            Comparator.Contains => AreStrings(value, other) ? value.Bytes.Span.IndexOf(other.Bytes.Span) >= 0
                : (value.Kind.IsSet || value.Kind == ItemKind.L) && value.Contains(other),
            _ => ItemKinds.Parse(other.Text) == value.Kind,
        };
    }

    /// <summary>Returns the comparator as it is spelled in an expression.</summary>
    public static string NameOf(Comparator comparator) => comparator switch
    {
        Comparator.Equal => "=",
        Comparator.Unequal => "<>",
        Comparator.Less => "<",
        Comparator.AtMost => "<=",
        Comparator.Greater => ">",
        Comparator.AtLeast => ">=",
        Comparator.Between => "BETWEEN",
        Comparator.In => "IN",
        Comparator.BeginsWith => "begins_with",
        Comparator.Contains => "contains",
        Comparator.HasType => "attribute_type",
        _ => "attribute_exists",
    };

    private static bool Takes(Comparator comparator, ItemKind kind) => comparator switch
    {
        >= Comparator.Less and <= Comparator.Between => kind.IsScalar,
        Comparator.BeginsWith => kind is ItemKind.S or ItemKind.B,
        _ => true,
    };

    /// <summary>Compares two values. Returns null unless they are scalars of the same type.</summary>
    private static int? Order(ItemValue left, ItemValue? right) => left.Kind == right?.Kind && left.Kind.IsScalar ? ItemValue.Order.Compare(left, right) : null;

    private static bool AreStrings(ItemValue left, ItemValue right) => left.Kind == right.Kind && left.Kind is ItemKind.S or ItemKind.B;
}
