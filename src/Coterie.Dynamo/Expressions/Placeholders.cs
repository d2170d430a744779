using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.Expressions;

/// <summary>The name (<c>#n</c>) and value (<c>:v</c>) placeholders that a request defines. An unused placeholder is an error.</summary>
internal sealed class Placeholders(Fields request)
{
    private const string Names = "ExpressionAttributeNames";
    private const string Values = "ExpressionAttributeValues";
    private const int ShownMax = 8;

    private readonly Dictionary<string, string>? _names = Read(request, Names, '#', static name => ItemParser.Name(name.AsString()));
    private readonly Dictionary<string, ItemValue>? _values = Read(request, Values, ':', static value => ItemParser.Value(value));
    private readonly HashSet<string> _used = [];

    public static bool IsLetter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter == '_';

    /// <summary>Resolves a name placeholder. Returns null if the request does not define it.</summary>
    public string? Name(string placeholder) => Use(_names, placeholder);

    /// <summary>Resolves a value placeholder. Returns null if the request does not define it.</summary>
    public ItemValue? Value(string placeholder) => Use(_values, placeholder);

    /// <summary>Rejects unused placeholders. Call this after parsing all of the request's expressions.</summary>
    public void CheckAllAreUsed(bool hasExpression)
    {
        CheckUsed(Names, _names, hasExpression);
        CheckUsed(Values, _values, hasExpression);
    }

    private static Dictionary<string, T>? Read<T>(Fields request, string parameter, char sign, Func<Fields, T> read)
    {
        if (request[parameter] is not { } given)
        {
            return null;
        }

        var all = new Dictionary<string, T>();
        foreach (var (key, value) in given.Members())
        {
            all[key] = key.Length is > 1 and <= DynamoLimits.NameLengthMax && key[0] == sign && key.Skip(1).All(IsLetter)
                ? read(value)
                : throw DynamoException.Validation($"{parameter} contains invalid key: Syntax error; key: \"{Quoted.Of(key)}\"");
        }

        return all.Count > 0 ? all : throw DynamoException.Validation($"{parameter} must not be empty");
    }

    private T? Use<T>(Dictionary<string, T>? all, string placeholder)
        where T : class
    {
        _used.Add(placeholder);
        return all?.GetValueOrDefault(placeholder);
    }

    private void CheckUsed<T>(string parameter, Dictionary<string, T>? all, bool hasExpression)
    {
        if (all?.Keys.Where(key => !_used.Contains(key)).Take(ShownMax).ToList() is { Count: > 0 } unused)
        {
            throw DynamoException.Validation(hasExpression
                ? $"Value provided in {parameter} unused in expressions: keys: {{{string.Join(", ", unused)}}}"
                : $"{parameter} can only be specified when using expressions");
        }
    }
}
