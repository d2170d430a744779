using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations.Schema;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Coterie.Protocol;

namespace Coterie.Clients.Mapping;

/// <summary>A constructor parameter, public property or public field that stands for a column or for a field of a user-defined type.</summary>
/// <param name="Name">The column's name from <see cref="ColumnAttribute"/>, or else the member's own.</param>
/// <param name="Parameter">Null if the value is set through the property or field.</param>
internal sealed record Member(string Name, Type Type, ParameterInfo? Parameter, MemberInfo? Info)
{
    /// <summary>False for a computed property.</summary>
    public bool IsStored => Parameter is not null || Info is FieldInfo or PropertyInfo { SetMethod: not null }
        || (Info as PropertyInfo)?.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    public bool IsRequired => Info?.IsDefined(typeof(RequiredMemberAttribute)) == true;

    public object? ValueIn(object owner) => Info is FieldInfo own ? own.GetValue(owner) : ((PropertyInfo?)Info)?.GetValue(owner);

    /// <exception cref="InvalidCastException">The member cannot be set.</exception>
    public Action<object?, object?> Setter()
    {
        if (Info is FieldInfo own)
        {
            return own.SetValue;
        }

        var setter = MethodInvoker.Create((Info as PropertyInfo)?.SetMethod ?? throw new InvalidCastException($"{Name} has no setter, and is not a parameter of the constructor"));
        return (owner, value) => setter.Invoke(owner, value);
    }

    public bool IsCalled(string column) =>
        string.Equals(Name.Replace("_", "", StringComparison.Ordinal), column.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);
}

/// <summary>The constructor and members of a class or record, found by reflection that works in trimmed and native AOT programs.</summary>
internal sealed class TypeShape
{
    public const DynamicallyAccessedMemberTypes Members =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.PublicFields;

    private static readonly ConcurrentDictionary<Type, TypeShape> Known = [];

    private readonly ConcurrentDictionary<string, Member?> _byColumn = new(StringComparer.Ordinal);

    private TypeShape([DynamicallyAccessedMembers(Members)] Type type)
    {
        var constructors = type.GetConstructors();
        Constructor = constructors.FirstOrDefault(static one => one.GetParameters().Length == 0) ?? constructors.MaxBy(static one => one.GetParameters().Length);
        var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(static property => property.GetIndexParameters().Length == 0)
            .Concat<MemberInfo>(type.GetFields(BindingFlags.Public | BindingFlags.Instance)).Where(static member => !member.IsDefined(typeof(NotMappedAttribute))).ToList();
        foreach (var parameter in Constructor?.GetParameters() ?? [])
        {
            var property = properties.Find(property => string.Equals(property.Name, parameter.Name, StringComparison.OrdinalIgnoreCase));
            properties.Remove(property!);
            All.Add(new Member(ColumnOf(property) ?? parameter.Name ?? "", parameter.ParameterType, parameter, property));
        }

        All.AddRange(properties.Select(static property => new Member(
            ColumnOf(property) ?? property.Name, (property as PropertyInfo)?.PropertyType ?? ((FieldInfo)property).FieldType, null, property)));

        static string? ColumnOf(MemberInfo? property) => property?.GetCustomAttribute<ColumnAttribute>()?.Name;
    }

    /// <summary>The constructor without parameters if there is one, otherwise the one with the most.</summary>
    public ConstructorInfo? Constructor { get; }

    /// <summary>The constructor's parameters in order, then the other properties and fields.</summary>
    public List<Member> All { get; } = [];

    [DynamicDependency(Members, typeof(ValueTuple<>))]
    [DynamicDependency(Members, typeof(ValueTuple<,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,,,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,,,,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,,,,,>))]
    [DynamicDependency(Members, typeof(ValueTuple<,,,,,,,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "The API keeps row types, and KeepType nested ones. A trimmed type gets a ConversionException.")]
    public static TypeShape Of(Type type) => Known.TryGetValue(type, out var known) ? known : Known[type] = new TypeShape(type);

    /// <summary>The error for a type that cannot be created, or that has no member for any of these columns or fields.</summary>
    /// <param name="isKept">Whether the trimmer is known to have kept the type's members, as it does for rows.</param>
    public static InvalidCastException NoMatch(Type type, IEnumerable<(string Name, WireType Type)> fields, bool isKept)
    {
        var (shape, name) = (Of(type), TypeNames.Of(type));
        var wanted = string.Join(", ", fields.Select(static field => $"{field.Name} ({TypeNames.Of(field.Type)})"));
        var members = string.Join(", ", shape.All.Where(static member => member.IsStored).Select(static member => member.Name));
        var lacksConstructor = type.IsAbstract || (shape.Constructor is null && !type.IsValueType);
        var mayBeTrimmed = !isKept && !type.IsAbstract && (lacksConstructor || members == "" || !RuntimeFeature.IsDynamicCodeSupported);
        return new InvalidCastException(
            $"{name} has no {(lacksConstructor ? "public constructor" : "member")} for {wanted}"
            + (members == "" ? "" : $"; its members are {members}")
            + (mayBeTrimmed ? $". In a trimmed program, call {nameof(CoterieClient.KeepType)}<{name}>()" : ""));
    }

    /// <summary>Returns the member with exactly this name, or else the one that differs only in case and underscores.</summary>
    public Member? Find(string column) =>
        _byColumn.GetOrAdd(column, static (column, all) => all.Find(member => member.Name == column) ?? all.Find(member => member.IsCalled(column)), All);
}
