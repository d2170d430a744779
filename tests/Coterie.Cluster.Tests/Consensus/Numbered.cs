using Coterie.Model.Wire;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Interns values: assigns each a number, and values with equal bytes get the same number.</summary>
internal sealed class Numbered<T>
    where T : IWritable
{
    private readonly List<T> _values = [];
    private readonly Dictionary<string, char> _numbers = [];

    public Numbered(T first) => NumberOf(first);

    public T this[int number] => _values[number];

    public char NumberOf(T value)
    {
        var bytes = Convert.ToBase64String(value.ToBytes());
        if (!_numbers.TryGetValue(bytes, out var number))
        {
            number = checked((char)_values.Count);
            _values.Add(value);
            _numbers.Add(bytes, number);
        }

        return number;
    }
}
