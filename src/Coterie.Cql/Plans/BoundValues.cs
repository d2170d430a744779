namespace Coterie.Cql.Plans;

/// <summary>
/// The bound values of one execution, in marker order. They point into the request frame, and are valid only as long as it is. The object
/// is reused between requests.
/// </summary>
public sealed class BoundValues
{
    private readonly List<(ReadOnlyMemory<byte> Bytes, ValueState State)> _values = [];

    /// <summary>Results that must be computed only once per execution, keyed by their term.</summary>
    private Dictionary<object, object>? _computed;

    public int Count => _values.Count;

    /// <summary>The time that <c>now()</c> and similar functions return in this execution.</summary>
    internal DateTimeOffset Now { get; private set; }

    public void Clear()
    {
        _values.Clear();
        _computed = null;
    }

    /// <summary>Starts an execution of one statement. Until the next call, each <c>uuid()</c> and <c>now()</c> keeps its value, however often the statement is evaluated.</summary>
    public void BeginExecution(DateTimeOffset now)
    {
        Now = now;
        _computed = null;
    }

    /// <summary>Computes a term's result at its first use in this execution, and returns the same one afterwards.</summary>
    internal TResult Once<TArgument, TResult>(object term, TArgument argument, Func<TArgument, TResult> compute)
        where TArgument : allows ref struct
        where TResult : class
    {
        _computed ??= new Dictionary<object, object>(ReferenceEqualityComparer.Instance);
        if (!_computed.TryGetValue(term, out var result))
        {
            _computed.Add(term, result = compute(argument));
        }

        return (TResult)result;
    }

    public void Add(ReadOnlyMemory<byte> bytes) => _values.Add((bytes, ValueState.Set));

    public void AddNull() => _values.Add((default, ValueState.Null));

    public void AddUnset() => _values.Add((default, ValueState.Unset));

    public ValueState State(int index) => _values[index].State;

    public ReadOnlyMemory<byte> Bytes(int index) => _values[index].Bytes;
}

/// <summary>A value is set, null (deletes the stored value) or unset (leaves it unchanged). See native protocol v4 §3.</summary>
public enum ValueState : byte
{
    Set = 0,
    Null = 1,
    Unset = 2,
}
