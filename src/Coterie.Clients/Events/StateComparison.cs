using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Coterie.Clients.Events;

/// <summary>
/// Compares a state with the one that was read from its JSON, field by field. Equal JSON is not enough: it shows no private field, no
/// comparer, and not that two members are one object. Whatever cannot be compared counts as a difference.
/// </summary>
internal sealed class StateComparison
{
    /// <summary>More values than a snapshot's JSON can hold. It ends the walk through members that are not stored.</summary>
    private const int ValuesMax = 2_000_000;

    private readonly Stack<(object? State, object? Read, string Place)> _left = [];
    private readonly Dictionary<object, object> _counterparts = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, (FieldInfo Field, string Place)[]> _fields = [];

    /// <summary>Says why the two could behave differently; null if they cannot.</summary>
    public static string? FindDifference(object? state, object? read)
    {
        var comparison = new StateComparison();
        comparison._left.Push((state, read, "the state"));
        for (var count = 0; comparison._left.TryPop(out var next); count++)
        {
            if ((count > ValuesMax ? "has too many values" : comparison.Compare(next.State, next.Read, next.Place)) is { } difference)
            {
                return $"{next.Place} {difference}";
            }
        }

        return null;
    }

    /// <summary>Whether the contents of the type's objects are those of their fields.</summary>
    private static bool IsComposite(Type type) => !Fields.IsOfFramework(type)
        || type.IsAssignableTo(typeof(ITuple)) || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>));

    private static bool IsChangeable(IEnumerable items) => items is not (Array { Length: 0 } or IList { IsReadOnly: true })
        && items.GetType().Namespace != typeof(ImmutableList).Namespace;

    /// <summary>Whether the object is one of its type's named instances, which code compares by reference.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Static fields are kept with the others")]
    private static bool IsNamedInstance(object value) => Array.Exists(
        value.GetType().GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.FlattenHierarchy),
        field => field.FieldType.IsInstanceOfType(value) && field.GetValue(null) == value);

    /// <summary>Returns a set's or a dictionary's comparers.</summary>
    [DynamicDependency("get_Comparer", typeof(HashSet<>)), DynamicDependency("get_Comparer", typeof(Dictionary<,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A collection whose comparer was trimmed gets no snapshot")]
    private static List<object?> ComparersOf(object items) =>
    [
        .. from property in items.GetType().GetProperties()
           where property.Name.EndsWith("Comparer", StringComparison.Ordinal)
           let comparer = property.GetValue(items)
           select comparer == StringComparer.Ordinal ? EqualityComparer<string>.Default : comparer,
    ];

    private static bool HasNoComparer(object items) => items is IList and not IDictionary
        || (items.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() is var kind
            && (kind == typeof(Queue<>) || kind == typeof(LinkedList<>) || kind == typeof(ImmutableQueue<>)
                || kind == typeof(ConcurrentQueue<>)));

    private string? Compare(object? state, object? read, string place)
    {
        const string OtherValue = "would be read with another value";
        if (state is null || read is null || state == read)
        {
            return state == read ? null : OtherValue;
        }

        // A collection expression makes a list of the compiler's own type.
        var type = state.GetType();
        var isListExpression = state is IList && read is IList && type.IsDefined(typeof(CompilerGeneratedAttribute));
        return state switch
        {
            _ when type != read.GetType() && !isListExpression && !(state is Array && read is IList) =>
                $"would be read as {read.GetType()}, not as {type}",
            JsonElement json => JsonElement.DeepEquals(json, (JsonElement)read) ? null : OtherValue,
            Enum or string or Uri => state.Equals(read) ? null : OtherValue,
            _ when IsComposite(type) && !isListExpression => CompareFields(state, read),
            IComparable => state.Equals(read) ? null : OtherValue,
            IEnumerable items => CompareElements(items, (IEnumerable)read, place),
            _ => $"is a {type}, which is not known to come back whole",
        };
    }

    private string? CompareFields(object state, object read)
    {
        var type = state.GetType();
        if (!_fields.TryGetValue(type, out var fields))
        {
            _fields[type] = fields = [.. Fields.Of(type).Select(field => (field, $"{type.Name}.{Fields.NameOf(field)}"))];
        }

        if (fields.Length == 0 && !RuntimeFeature.IsDynamicCodeSupported)
        {
            return $"is a {type}, whose fields native AOT does not show. Keep them with a DynamicDependency attribute";
        }

        if (state is IEnumerable && Array.Exists(fields, static one => Fields.IsOfFramework(one.Field.DeclaringType!)))
        {
            return $"is a {type}, which is not known to come back whole";
        }

        if (!type.IsValueType && IsNamedInstance(state) && !state.Equals(read))
        {
            return $"is a static instance of {type}, and would be read as another object";
        }

        foreach (var (field, place) in fields)
        {
            _left.Push((field.GetValue(state), field.GetValue(read), place));
        }

        return Array.Exists(fields, static one => !one.Field.IsInitOnly) ? CompareSharing(state, read) : null;
    }

    private string? CompareElements(IEnumerable items, IEnumerable others, string place)
    {
        if (!HasNoComparer(items) && ComparersOf(items) is var comparers
            && (comparers.Count == 0 || !comparers.SequenceEqual(ComparersOf(others))))
        {
            return comparers.Count == 0 ? $"is a {items.GetType()}, which is not known to come back whole" : "would lose its comparer";
        }

        List<object?> all = [.. items.Cast<object?>()], read = [.. others.Cast<object?>()];
        foreach (var (item, other) in all.Zip(read))
        {
            _left.Push((item, other, place));
        }

        return all.Count != read.Count ? "would be read with other elements" : IsChangeable(items) ? CompareSharing(items, others) : null;
    }

    private string? CompareSharing(object state, object read) => _counterparts.TryAdd(state, read) || _counterparts[state] == read
        ? null
        : "is one object with another member, and a change to it would no longer reach both";
}
