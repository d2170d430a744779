using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>A part of an expression that has a value.</summary>
internal abstract record Operand
{
    /// <summary>All attribute paths that the operand reads.</summary>
    public abstract IEnumerable<AttributePath> Paths { get; }

    /// <summary>Evaluates the operand. Returns null if the item has no such value.</summary>
    /// <exception cref="DynamoException">In an update, the item lacks an attribute or has one of the wrong type or size.</exception>
    public abstract ItemValue? Evaluate(Item item);

    /// <summary>Evaluates the operand for an update, where a missing or wrongly typed value is an error.</summary>
    /// <param name="kind">The required type, or null for any.</param>
    public ItemValue Require(Item item, ItemKind? kind = null) => Evaluate(item) is not { } value
        ? throw DynamoException.Validation("The provided expression refers to an attribute that does not exist in the item")
        : Require(value, kind ?? value.Kind);

    public static ItemValue Require(ItemValue value, ItemKind kind) =>
        value.Kind == kind ? value : throw DynamoException.Validation("An operand in the update expression has an incorrect data type");
}

internal sealed record Constant(ItemValue Value) : Operand
{
    public override IEnumerable<AttributePath> Paths => [];

    public override ItemValue Evaluate(Item item) => Value;
}

internal sealed record SizeOf(Operand Subject) : Operand
{
    public override IEnumerable<AttributePath> Paths => Subject.Paths;

    public override ItemValue? Evaluate(Item item) => Subject.Evaluate(item) switch
    {
        null or { Kind: ItemKind.N or ItemKind.BOOL or ItemKind.NULL } => null,
        { Kind: ItemKind.S } text => ItemValue.Of(text.Text.Length),
        { Kind: ItemKind.B } bytes => ItemValue.Of(bytes.Bytes.Length),
        { Kind: ItemKind.M } map => ItemValue.Of(map.Members.Count),
        var other => ItemValue.Of(other.ElementCount),
    };
}

internal sealed record IfNotExists(AttributePath Path, Operand Otherwise) : Operand
{
    public override IEnumerable<AttributePath> Paths => Otherwise.Paths.Append(Path);

    public override ItemValue? Evaluate(Item item) => Path.Evaluate(item) ?? Otherwise.Evaluate(item);
}

internal sealed record ListAppend(Operand First, Operand Second) : Operand
{
    public override IEnumerable<AttributePath> Paths => First.Paths.Concat(Second.Paths);

    /// <summary>Concatenates the lists. Throws if the result has more elements than an item may have bytes, since no item could hold it. Without this check,
    /// nested calls could make a list hundreds of times longer.</summary>
    public override ItemValue Evaluate(Item item) => First.Require(item, ItemKind.L).Elements.AddRange(Second.Require(item, ItemKind.L).Elements) is { Length: <= DynamoLimits.ItemBytesMax } both
        ? ItemValue.OfList(both)
        : throw Update.TooLarge();
}

internal sealed record Sum(Operand Left, Operand Right, bool Subtracts) : Operand
{
    public override IEnumerable<AttributePath> Paths => Left.Paths.Concat(Right.Paths);

    public override ItemValue Evaluate(Item item)
    {
        var (left, right) = (Left.Require(item, ItemKind.N).Number, Right.Require(item, ItemKind.N).Number);
        return Add(left, Subtracts ? right.Negate() : right);
    }

    public static ItemValue Add(ItemNumber left, ItemNumber right)
    {
        try
        {
            return ItemValue.Of(left.Add(right));
        }
        catch (OverflowException e)
        {
            throw DynamoException.Validation(e.Message);
        }
    }
}
