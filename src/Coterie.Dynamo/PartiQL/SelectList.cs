using System.Collections.Immutable;
using Coterie.Dynamo.Expressions;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>The paths that a SELECT returns. Unlike a projection expression, it lifts nested values to the top: <c>a.b[0]</c> is named <c>b[0]</c>.</summary>
internal sealed class SelectList
{
    private readonly Dictionary<string, AttributePath> _byName = [];

    public SelectList(ImmutableArray<AttributePath> paths)
    {
        foreach (var path in paths)
        {
            var name = path.Steps.Aggregate("", static (outer, step) => step.Name ?? $"{outer}{step}");
            if (!_byName.TryAdd(name, path))
            {
                throw DynamoException.Validation($"Duplicate identifiers in select clause: {Quoted.Of(name)}");
            }
        }

        Paths = PathTree.Of(paths, "select clause");
    }

    public PathTree Paths { get; }

    public Item Project(Item item)
    {
        var columns = new Dictionary<string, ItemValue>();
        foreach (var (name, path) in _byName)
        {
            if (path.Evaluate(item) is { } value)
            {
                columns[name] = value;
            }
        }

        return new Item(columns);
    }
}
