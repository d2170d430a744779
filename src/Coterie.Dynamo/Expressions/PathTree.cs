using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>The non-overlapping paths of one expression, as a tree, so that an item is traversed in one pass.</summary>
internal sealed class PathTree
{
    private readonly Dictionary<PathStep, PathTree> _children = [];

    /// <summary>The path that ends at this node. Null for an inner node.</summary>
    public AttributePath? End { get; private set; }

    public IReadOnlyDictionary<PathStep, PathTree> Children => _children;

    /// <summary>All paths that end at or below this node.</summary>
    public IEnumerable<AttributePath> All => End is { } end ? [end] : _children.Values.SelectMany(static child => child.All);

    /// <summary>True if the children are list elements.</summary>
    public bool IsOfList { get; private set; }

    /// <param name="parameter">The name of the request parameter that contains the expression.</param>
    /// <exception cref="DynamoException">Two paths overlap, or one treats as a list what another treats as a map.</exception>
    public static PathTree Of(IEnumerable<AttributePath> paths, string parameter)
    {
        var root = new PathTree();
        foreach (var path in paths)
        {
            var node = root;
            foreach (var step in path.Steps)
            {
                if (node.End is not null || (node._children.Count > 0 && node.IsOfList != step.Name is null))
                {
                    throw Clash(parameter, node.End is null ? "conflict" : "overlap", node, path);
                }

                node.IsOfList = step.Name is null;
                node = node._children.TryGetValue(step, out var child) ? child : node._children[step] = new PathTree();
            }

            node.End = node.End is null && node._children.Count == 0 ? path : throw Clash(parameter, "overlap", node, path);
        }

        return root;
    }

    /// <summary>Returns the parts of the item that the paths select. Gaps in lists are closed.</summary>
    public Item Project(Item item)
    {
        var kept = new Dictionary<string, ItemValue>();
        foreach (var (step, child) in _children)
        {
            if (item[step.Name!] is { } value && child.Project(value) is { } part)
            {
                kept[step.Name!] = part;
            }
        }

        return new Item(kept);
    }

    private ItemValue? Project(ItemValue value)
    {
        if (End is not null)
        {
            return value;
        }

        if (!IsOfList)
        {
            return value.Kind == ItemKind.M && Project(value.Members) is { Count: > 0 } members ? ItemValue.Of(members) : null;
        }

        var elements = _children.OrderBy(static child => child.Key.Index).Select(child => child.Key.In(value) is { } element ? child.Value.Project(element) : null).OfType<ItemValue>().ToList();
        return elements.Count > 0 ? ItemValue.OfList([.. elements]) : null;
    }

    private static DynamoException Clash(string parameter, string how, PathTree node, AttributePath path) => DynamoException.Validation(
        $"Invalid {parameter}: Two document paths {how} with each other; must remove or rewrite one of these paths; path one: {node.All.First()}, path two: {path}");
}
