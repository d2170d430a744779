using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Coterie.Model;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>Reads consecutive values into one object: the columns of a row, or the fields of a tuple or user-defined type.</summary>
internal sealed class FieldsReader
{
    private const int TupleItemsMax = 7;

    private static readonly Type[] ValueTypes =
    [
        typeof(Guid), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(System.Net.IPAddress),
        typeof(System.Numerics.BigInteger), typeof(ReadOnlyMemory<byte>), typeof(ReadOnlyMemory<float>),
    ];

    private readonly IReadOnlyList<(string Name, WireType Type)> _fields;
    private readonly bool _isRow;

    /// <summary>For each field, its reader and its place among the values that make the object. Null if the object has no use for it.</summary>
    private readonly (ValueReader Reader, int Place)?[] _uses;

    /// <summary>The names of the members that fields are read into, for error messages.</summary>
    private readonly Dictionary<int, string> _members = [];
    private Creator _create = static values => values[0];
    private object?[] _defaults = [];

    private FieldsReader(IReadOnlyList<(string Name, WireType Type)> fields, bool isRow) =>
        (_fields, _isRow, _uses) = (fields, isRow, new (ValueReader, int)?[fields.Count]);

    private delegate object? Creator(Span<object?> values);

    /// <param name="mayLack">Names the members that need no column. If it is given, a first column <c>[applied]</c> is ignored.</param>
    /// <exception cref="ConversionException">The columns do not match the type.</exception>
    public static FieldsReader OfRow(IReadOnlyList<CqlColumn> columns, Type target, Predicate<Member>? mayLack)
    {
        var reader = new FieldsReader([.. columns.Select(static column => (column.Name, column.Type))], isRow: true);
        var first = mayLack is not null && columns is [{ Name: "[applied]" }, ..] ? 1 : 0;
        var exact = Nullable.GetUnderlyingType(target) ?? target;
        try
        {
            if (columns.Count == first + 1 && IsValue(columns[first], exact))
            {
                reader.UseInOrder(first, [target], static values => values[0]);
            }
            else if (IsBuiltInValue(exact))
            {
                throw new InvalidCastException(
                    $"{columns.Count - first} columns cannot be read as one {TypeNames.Of(exact)}; use a record or a tuple");
            }
            else
            {
                reader.Use(first, exact == typeof(object) ? typeof(Dictionary<string, object?>) : exact, mayLack);
            }

            return reader;
        }
        catch (Exception e) when (Scalars.IsMisfit(e))
        {
            throw new ConversionException(string.Join(", ", columns.Select(static column => column.Name)), e.Message, e);
        }
    }

    /// <returns>Null if the target has no fields, or needs names that these fields lack.</returns>
    public static BytesReader? OfValue(IReadOnlyList<(string Name, WireType Type)> fields, Type target, bool byPosition)
    {
        if (IsBuiltInValue(target) || (byPosition && !IsTuple(target) && target != typeof(object[])))
        {
            return null;
        }

        var reader = new FieldsReader(fields, isRow: false);
        reader.Use(0, target, mayLack: null);
        return value => reader.Take(ref value);
    }

    /// <summary>Reads one object from the start of the span, and moves past it.</summary>
    public object? Take(ref ReadOnlySpan<byte> rest)
    {
        var few = default(Few);
        var values = _defaults.Length <= Few.Length ? ((Span<object?>)few)[.._defaults.Length] : new object?[_defaults.Length];
        _defaults.CopyTo(values);
        for (var i = 0; i < _uses.Length; i++)
        {
            if (_isRow && rest.IsEmpty)
            {
                throw new MalformedDataException("A row ends too early");
            }

            try
            {
                if (_uses[i] is var (reader, place))
                {
                    values[place] = reader.Take(ref rest);
                }
                else
                {
                    ValueReader.TrySplit(ref rest, out _);
                }
            }
            catch (Exception e) when (Scalars.IsMisfit(e))
            {
                throw Misfit(i, e);
            }
        }

        return _create(values);
    }

    private static bool IsTuple(Type type) => type.IsAssignableTo(typeof(ITuple));

    /// <summary>Whether the target stands for the value of the only column, and not for a row that has this column.</summary>
    private static bool IsValue(CqlColumn column, Type target) => target switch
    {
        _ when IsUntypedRow(target) => false,
        _ when IsBuiltInValue(target) || Converter.ReaderOf(column.Type, target) is not null => true,
        _ when IsTuple(target) => column.Type.Id == WireTypeId.Tuple,
        _ when column.Type.Id == WireTypeId.UserDefined => TypeShape.Of(target).Find(column.Name) is null,
        _ => target == typeof(object) || target.IsAssignableTo(typeof(IEnumerable)) || Scalars.ReaderOf(column.Type.Id, target) is not null,
    };

    private static bool IsUntypedRow(Type type) => type == typeof(Dictionary<string, object?>) || type == typeof(object[]);

    /// <summary>Whether the type always stands for one value, so that its members are not columns.</summary>
    private static bool IsBuiltInValue(Type type) =>
        Type.GetTypeCode(type) != TypeCode.Object || ValueTypes.Contains(type) || (type.IsArray && !IsUntypedRow(type))
        || (type.Namespace == typeof(List<>).Namespace && type.IsAssignableTo(typeof(IEnumerable)) && !IsUntypedRow(type));

    /// <summary>The element types of a tuple. .NET nests those after the seventh in another tuple.</summary>
    private static Type[] ItemsOf(Type tuple) => tuple.GenericTypeArguments is { Length: > TupleItemsMax } all
        ? [.. all[..TupleItemsMax], .. ItemsOf(all[TupleItemsMax])]
        : tuple.GenericTypeArguments;

    private static Creator TupleCreator(Type tuple)
    {
        var constructor = ConstructorInvoker.Create(TypeShape.Of(tuple).Constructor ?? throw TypeShape.NoMatch(tuple, [], isKept: false));
        var rest = tuple.GenericTypeArguments is { Length: > TupleItemsMax } all ? TupleCreator(all[TupleItemsMax]) : null;
        return rest is null ? constructor.Invoke : values => constructor.Invoke((object?[])[.. values[..TupleItemsMax], rest(values[TupleItemsMax..])]);
    }

    private Exception Misfit(int field, Exception e)
    {
        var (name, message) = (_fields[field].Name, _members.TryGetValue(field, out var member) ? $"{e.Message} ({member})" : e.Message);
        return _isRow
            ? new ConversionException(name, message, e)
            : new InvalidCastException(name == "" ? message : $"Field {name}: {message}", e);
    }

    private void Use(int first, Type target, Predicate<Member>? mayLack)
    {
        var objects = Enumerable.Repeat(typeof(object), _fields.Count - first).ToArray();
        if (target == typeof(object[]))
        {
            UseInOrder(first, objects, static values => values.ToArray());
        }
        else if (target == typeof(Dictionary<string, object?>))
        {
            UseInOrder(first, objects, values => _fields.Skip(first).Zip(values.ToArray()).DistinctBy(static pair => pair.First.Name)
                .ToDictionary(static pair => pair.First.Name, static pair => pair.Second, StringComparer.Ordinal));
        }
        else if (IsTuple(target))
        {
            UseInOrder(first, ItemsOf(target), TupleCreator(target));
        }
        else
        {
            UseByName(first, target, mayLack);
        }
    }

    private void UseInOrder(int first, Type[] types, Creator create)
    {
        if (types.Length != _fields.Count - first)
        {
            throw new InvalidCastException($"{_fields.Count - first} values cannot be read as a tuple of {types.Length}");
        }

        (_create, _defaults) = (create, new object?[types.Length]);
        for (var i = 0; i < types.Length; i++)
        {
            UseField(first + i, types[i], i);
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Only a struct is created without its constructor.")]
    private void UseByName(int first, Type target, Predicate<Member>? mayLack)
    {
        var shape = TypeShape.Of(target);
        var used = shape.All.FindAll(static member => member.Parameter is not null);
        var parameters = used.Count;
        var found = new HashSet<Member>();
        for (var i = first; i < _fields.Count; i++)
        {
            // Of two columns that match one member, the exact name wins, and otherwise the first.
            if (shape.Find(_fields[i].Name) is { IsStored: true } member
                && (member.Name == _fields[i].Name || _fields.All(field => field.Name != member.Name)) && found.Add(member))
            {
                used.AddRange(member.Parameter is null ? [member] : []);
                _members[i] = $"{TypeNames.Of(target)}.{member.Name}";
                UseField(i, member.Type, used.IndexOf(member));
            }
        }

        if (target.IsAbstract || (shape.Constructor is null && !target.IsValueType) || found.Count == 0)
        {
            throw TypeShape.NoMatch(target, _fields.Skip(first), isKept: _isRow);
        }

        var lacking = shape.All.FindAll(member => !found.Contains(member) && mayLack?.Invoke(member) != true);
        if (lacking.Find(static member => member.Parameter is { HasDefaultValue: false }) is { } missing)
        {
            throw new InvalidCastException($"There is no value for the parameter {missing.Name} of {TypeNames.Of(target)}");
        }

        var setsRequired = shape.Constructor?.IsDefined(typeof(SetsRequiredMembersAttribute)) == true;
        if (!setsRequired && lacking.Find(static member => member.IsRequired) is { } required)
        {
            throw new InvalidCastException($"There is no value for the required member {required.Name} of {TypeNames.Of(target)}");
        }

        _defaults = [.. used.Select(static member => member.Parameter is { HasDefaultValue: true } parameter ? parameter.DefaultValue : null)];
        var constructor = shape.Constructor is null ? null : ConstructorInvoker.Create(shape.Constructor);
        var setters = used[parameters..].ConvertAll(static member => member.Setter());
        _create = values =>
        {
            var made = constructor?.Invoke(values[..parameters]) ?? Activator.CreateInstance(target);
            for (var i = 0; i < setters.Count; i++)
            {
                setters[i](made, values[parameters + i]);
            }

            return made;
        };
    }

    private void UseField(int field, Type type, int place)
    {
        try
        {
            _uses[field] = (new ValueReader(_fields[field].Type, type), place);
        }
        catch (Exception e) when (Scalars.IsMisfit(e))
        {
            throw Misfit(field, e);
        }
    }

    [InlineArray(Length)]
    private struct Few
    {
        public const int Length = 16;

        private object? _first;
    }
}
