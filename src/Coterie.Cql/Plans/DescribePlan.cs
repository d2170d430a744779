using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>DESCRIBE: lists the names of schema objects, or the statements that recreate them.</summary>
public sealed class DescribePlan : Plan
{
    private readonly ImmutableArray<Described> _items;
    private readonly bool _withStatements;

    /// <param name="items">The described objects, in an order in which they can be created.</param>
    /// <param name="withStatements">True to return CREATE statements as well as names.</param>
    internal DescribePlan(ImmutableArray<Described> items, bool withStatements)
    {
        _items = items;
        _withStatements = withStatements;
    }

    public IReadOnlyList<ResultColumn> Columns =>
    [
        .. ((string[])["keyspace_name", "type", "name", .. _withStatements ? (string[])["create_statement"] : []])
            .Select(static name => new ResultColumn("system", "describe", name, NativeType.Text)),
    ];

    /// <summary>Writes the rows, and returns their count.</summary>
    public int Write(IBufferWriter<byte> destination)
    {
        foreach (var item in _items)
        {
            foreach (var text in (string[])[CqlText.Name(item.Keyspace), item.Kind, item.Name, .. _withStatements ? (string[])[item.Statement()] : []])
            {
                Wire.WriteBytes(destination, Encoding.UTF8.GetBytes(text));
            }
        }

        return _items.Length;
    }
}

/// <param name="Kind">keyspace, type, table or index.</param>
/// <param name="Statement">Generates the object's CREATE statement.</param>
internal sealed record Described(string Keyspace, string Kind, string Name, Func<string> Statement);

/// <summary>DESCRIBE CLUSTER.</summary>
/// <param name="keyspace">The session's keyspace, whose range ownership is reported; null if there is none.</param>
public sealed class DescribeClusterPlan(string? keyspace) : Plan
{
    public string? Keyspace => keyspace;
}
