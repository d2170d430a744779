namespace Coterie.Server.Tests.Semantics;

/// <summary>Builds a statement. Each value is randomly written as a literal, a function call or a bind marker.</summary>
internal sealed class StatementText(Random random)
{
    private readonly System.Text.StringBuilder _text = new();

    /// <summary>Stands for a value that is not set.</summary>
    public static byte[] Unset { get; } = [0xFF];

    public List<byte[]?> Values { get; } = [];

    public string Text => _text.ToString();

    public StatementText Add(string text)
    {
        _text.Append(text);
        return this;
    }

    public StatementText Add(Shape shape, byte[]? value) => shape is Shape.Int or Shape.Text && value is { Length: > 0 } && !ReferenceEquals(value, Unset) && random.Next(10) == 0
        ? Add($"blobAs{(shape == Shape.Int ? "Int" : "Text")}(0x{Convert.ToHexString(value)})")
        : AddPlain(shape, value);

    private StatementText AddPlain(Shape shape, byte[]? value)
    {
        if (ReferenceEquals(value, Unset) || random.Next(2) == 0)
        {
            Values.Add(value);
            return Add("?");
        }

        return Add(value is null ? "null" : ModelValues.Literal(shape, value));
    }

    /// <summary>Never uses a function call, which LIMIT and TTL do not accept.</summary>
    public StatementText AddInt(int value) => AddPlain(Shape.Int, ModelValues.Int(value));

    public StatementText AddLong(long value)
    {
        if (random.Next(2) == 0)
        {
            return Add(value.ToString(System.Globalization.CultureInfo.InvariantCulture));
        }

        var bytes = new byte[8];
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        Values.Add(bytes);
        return Add("?");
    }

    public StatementText AddList(string separator, IEnumerable<Action> parts)
    {
        var first = true;
        foreach (var part in parts)
        {
            if (!first)
            {
                Add(separator);
            }

            first = false;
            part();
        }

        return this;
    }
}
