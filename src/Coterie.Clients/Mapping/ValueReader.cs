using System.Buffers.Binary;
using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Coterie.Model;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Reads the values of one CQL type as one .NET type.</summary>
/// <remarks>CQL does not tell an empty collection from a missing one, so null is read as an empty collection.</remarks>
internal sealed class ValueReader
{
    private readonly WireType _type;
    private readonly Type _target;
    private readonly BytesReader _read;

    /// <exception cref="InvalidCastException">The types do not match.</exception>
    public ValueReader(WireType type, Type target)
    {
        (_type, _target) = (type, target);
        var exact = target == typeof(object) ? Scalars.NaturalTypeOf(type) : Nullable.GetUnderlyingType(target) ?? target;
        _read = (target == typeof(object) ? null : Converter.ReaderOf(type, exact)) ?? BuiltIn(type, exact)
            ?? throw new InvalidCastException($"A value of type {TypeNames.Of(type)} cannot be read as {TypeNames.Of(exact)}");
    }

    /// <summary>The reader that needs no converter for the target itself; null if there is none.</summary>
    /// <exception cref="InvalidCastException">The elements or fields do not match.</exception>
    public static BytesReader? BuiltIn(WireType type, Type target) => type switch
    {
        { Fields: { } fields } => FieldsReader.OfValue(fields, target, byPosition: type.Id == WireTypeId.Tuple),
        { Id: WireTypeId.Map } => MapReader(type, target),
        { First: not null } => SequenceReader(type, target),
        _ => Scalars.ReaderOf(type.Id, target),
    };

    /// <summary>Reads the [bytes] at the start of the span, and moves past it. At the end of the span, the value is null.</summary>
    public object? Take(ref ReadOnlySpan<byte> rest)
    {
        var isNull = !TrySplit(ref rest, out var value);

        // Most types allow an empty value, which Cassandra's drivers read as null too.
        if (!isNull && (!value.IsEmpty || _type.Id is WireTypeId.Varchar or WireTypeId.Ascii or WireTypeId.Blob))
        {
            return _read(value);
        }

        return _type.Id is WireTypeId.List or WireTypeId.Set or WireTypeId.Map ? _read([0, 0, 0, 0])
            : !_target.IsValueType || Nullable.GetUnderlyingType(_target) is not null ? null
            : throw new InvalidCastException($"The value is null; read it as {TypeNames.Of(_target)}?");
    }

    /// <summary>Splits the first [bytes] off the span. Returns false if it is null, or if the span is empty.</summary>
    public static bool TrySplit(scoped ref ReadOnlySpan<byte> rest, out ReadOnlySpan<byte> value)
    {
        var length = rest.IsEmpty ? -1 : rest.Length >= sizeof(int) ? BinaryPrimitives.ReadInt32BigEndian(rest) : int.MaxValue;
        rest = rest[Math.Min(sizeof(int), rest.Length)..];
        value = length <= rest.Length ? rest[..Math.Max(length, 0)] : throw new MalformedDataException("A value ends too early");
        rest = rest[value.Length..];
        return length >= 0;
    }

    private static int TakeCount(ref ReadOnlySpan<byte> value)
    {
        var count = BinaryPrimitives.ReadInt32BigEndian(value);
        value = value[sizeof(int)..];
        return (uint)count <= value.Length / sizeof(int) ? count : throw new MalformedDataException($"{count} elements cannot be in {value.Length} bytes");
    }

    /// <summary>The collection to create for the target: the target itself, or for an interface the candidate, if that implements it.</summary>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Without code for this instantiation, the caller is told to name a class.")]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "The candidates have no constraints.")]
    private static Type? ClassOf(Type target, Type candidate)
    {
        try
        {
            // Creating one shows whether a native AOT program has code for it.
            return !target.IsInterface ? target
                : candidate.MakeGenericType(target.GenericTypeArguments) is var made && made.IsAssignableTo(target) ? Create(made).GetType() : null;
        }
        catch (Exception e) when (e is NotSupportedException or MissingMemberException)
        {
            throw new InvalidCastException($"In a native AOT program, use an array, List, HashSet or Dictionary in place of {TypeNames.Of(target)}", e);
        }
    }

    [DynamicDependency("#ctor()", typeof(List<>))]
    [DynamicDependency("#ctor()", typeof(HashSet<>))]
    [DynamicDependency("#ctor()", typeof(SortedSet<>))]
    [DynamicDependency("#ctor()", typeof(Dictionary<,>))]
    [DynamicDependency("#ctor()", typeof(SortedDictionary<,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "The constructors are kept by the attributes above.")]
    private static object Create(Type type) => Activator.CreateInstance(type)!;

    private static bool Is(Type? type, params ReadOnlySpan<Type> definitions) => type is { IsGenericType: true } && definitions.Contains(type.GetGenericTypeDefinition());

    private static BytesReader? MapReader(WireType type, Type target)
    {
        if (target.GenericTypeArguments is not [var keyType, var valueType] || ClassOf(target, typeof(Dictionary<,>)) is not { } made
            || !Is(made, typeof(Dictionary<,>), typeof(SortedDictionary<,>)))
        {
            return null;
        }

        var (keys, values) = (new ValueReader(type.First!, keyType), new ValueReader(type.Second!, valueType));
        return value =>
        {
            var map = (IDictionary)Create(made);
            for (var left = TakeCount(ref value); left > 0; left--)
            {
                map.Add(keys.Take(ref value)!, values.Take(ref value));
            }

            return map;
        };
    }

    [DynamicDependency("Add", typeof(HashSet<>))]
    [DynamicDependency("Add", typeof(SortedSet<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The methods are kept by the attributes above.")]
    private static BytesReader? SequenceReader(WireType type, Type target)
    {
        if (target == typeof(ReadOnlyMemory<float>))
        {
            var floats = SequenceReader(type, typeof(float[]))!;
            return value => new ReadOnlyMemory<float>((float[])floats(value)!);
        }

        if ((target.IsSZArray ? target.GetElementType() : target.GenericTypeArguments is [var only] ? only : null) is not { } elementType)
        {
            return null;
        }

        var element = new ValueReader(type.First!, elementType);
        var made = ClassOf(target, Is(target, typeof(ISet<>), typeof(IReadOnlySet<>)) ? typeof(HashSet<>) : typeof(List<>));
        var addToSet = type.Id == WireTypeId.Set && Is(made, typeof(HashSet<>), typeof(SortedSet<>)) ? MethodInvoker.Create(made!.GetMethod("Add")!) : null;
        return !target.IsSZArray && !Is(made, typeof(List<>)) && addToSet is null ? null : value =>
        {
            var items = Elements(type, element, value);
            var result = target.IsSZArray ? Array.CreateInstanceFromArrayType(target, items.Count) : Create(made!);
            for (var i = 0; i < items.Count; i++)
            {
                if (result is Array array)
                {
                    array.SetValue(items[i], i);
                }
                else if (addToSet is null)
                {
                    ((IList)result).Add(items[i]);
                }
                else if (addToSet.Invoke(result, items[i]) is false)
                {
                    throw new InvalidCastException("Two elements of the set are equal in .NET; read it as an array");
                }
            }

            return result;
        };
    }

    private static List<object?> Elements(WireType type, ValueReader element, ReadOnlySpan<byte> value)
    {
        var items = new List<object?>();
        if (type.Dimensions > 0)
        {
            for (var vector = new VectorReader(value, type.First!.LengthInVector, type.Dimensions); vector.MoveNext();)
            {
                items.Add(element._read(vector.Current));
            }
        }
        else
        {
            for (var left = TakeCount(ref value); left > 0; left--)
            {
                items.Add(element.Take(ref value));
            }
        }

        return items;
    }
}
