using System.Collections.Immutable;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>One step into a document: to a member of a map, or to an element of a list.</summary>
/// <param name="Name">The map member's name. Null for the list element at <paramref name="Index"/>.</param>
internal readonly record struct PathStep(string? Name, int Index = 0)
{
    public ItemValue? In(ItemValue value) =>
        Name is not null ? value.Kind == ItemKind.M ? value.Members[Name] : null
        : value.Kind == ItemKind.L && Index < value.ElementCount ? value.ElementAt(Index)
        : null;

    public override string ToString() => Name is null ? $"[{Index}]" : Quoted.Of(Name);
}

/// <summary>The path to an attribute, or to a value nested in one: <c>home.rooms[1]</c>.</summary>
/// <param name="Steps">The steps of the path. The first is always an attribute name.</param>
internal sealed record AttributePath(ImmutableArray<PathStep> Steps) : Operand
{
    public AttributePath(string attribute)
        : this([new PathStep(attribute)])
    {
    }

    public string Attribute => Steps[0].Name!;

    public override IEnumerable<AttributePath> Paths => [this];

    public override ItemValue? Evaluate(Item item)
    {
        var value = item[Attribute];
        for (var i = 1; i < Steps.Length && value is not null; i++)
        {
            value = Steps[i].In(value);
        }

        return value;
    }

    public bool Equals(AttributePath? other) => other is not null && Steps.SequenceEqual(other.Steps);

    public override int GetHashCode() => Steps[0].GetHashCode();

    public override string ToString() => $"[{string.Join(", ", Steps)}]";
}
