using System.Security.Cryptography;
using Coterie.Cql.Plans;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>
/// The column or bind marker specifications of a statement, encoded once at compile time. If all belong to one table, its name is written
/// only once (native protocol v4 §4.2.5.2, Global_tables_spec).
/// </summary>
internal sealed class ColumnSpecs
{
    public static ColumnSpecs Empty { get; } = new([]);

    private const int IdBytes = 16;

    private readonly byte[] _encoded;
    private byte[]? _id;

    private ColumnSpecs(IReadOnlyList<(string Keyspace, string Table, string Name, Model.Types.CqlType Type)> columns)
    {
        Count = columns.Count;
        IsOfOneTable = Count > 0 && columns.All(c => c.Keyspace == columns[0].Keyspace && c.Table == columns[0].Table);
        var writer = new FrameWriter();
        if (IsOfOneTable)
        {
            writer.WriteString(columns[0].Keyspace);
            writer.WriteString(columns[0].Table);
        }

        foreach (var column in columns)
        {
            if (!IsOfOneTable)
            {
                writer.WriteString(column.Keyspace);
                writer.WriteString(column.Table);
            }

            writer.WriteString(column.Name);
            column.Type.WriteOption(writer);
        }

        _encoded = writer.Written.ToArray();
        writer.Clear();
    }

    public int Count { get; }

    public bool IsOfOneTable { get; }

    public ReadOnlySpan<byte> Encoded => _encoded;

    /// <summary>The result metadata id of protocol v5: a hash of the columns, the same on every node. Computed on first use.</summary>
    public ReadOnlySpan<byte> Id => _id ??= SHA256.HashData(_encoded)[..IdBytes];

    public static ColumnSpecs Of(IReadOnlyList<ResultColumn> columns) => new([.. columns.Select(c => (c.Keyspace, c.Table, c.Name, c.Type))]);

    public static ColumnSpecs Of(IReadOnlyList<BindMarker> markers) => new([.. markers.Select(m => (m.Keyspace, m.Table, m.Name, m.Type))]);

    /// <summary>Whether both specifications have the same encoding, so that a client that received either one can keep using it for the other.</summary>
    public bool SameAs(ColumnSpecs other) => Count == other.Count && _encoded.AsSpan().SequenceEqual(other._encoded);
}
