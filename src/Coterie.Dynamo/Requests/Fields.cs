using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coterie.Dynamo.Requests;

/// <summary>
/// A JSON value in a request. As in DynamoDB, null means absent, unknown members are ignored, a wrong JSON type is a serialization error,
/// and a missing or invalid value is a validation error.
/// </summary>
internal readonly struct Fields(JsonElement json, RequestRoot root)
{
    /// <param name="name">The name of the outermost value, for error messages.</param>
    public Fields(JsonElement json, string name)
        : this(json, new RequestRoot(json, name))
    {
    }

    /// <summary>Returns the named member, or null if it is absent.</summary>
    public Fields? this[string member]
    {
        get
        {
            try
            {
                return Of(JsonValueKind.Object).TryGetProperty(member, out var value) && value.ValueKind != JsonValueKind.Null ? new Fields(value, root) : null;
            }
            catch (InvalidOperationException)
            {
                throw NotUnicode();
            }
        }
    }

    public bool IsNull => json.ValueKind == JsonValueKind.Null;

    /// <summary>The raw JSON as the client sent it.</summary>
    public ReadOnlySpan<byte> Raw => JsonMarshal.GetRawUtf8Value(json);

    /// <summary>The value's place in the request, for error messages.</summary>
    public string Path => root.PathOf(json);

    /// <summary>The value as an error message shows it: a string without its quotes, anything else as JSON.</summary>
    private string Shown => json.ValueKind == JsonValueKind.String ? AsString() : Encoding.UTF8.GetString(Raw[..Math.Min(Raw.Length, Violations.ShownMax + 1)]);

    private string Name => Quoted.Of(root.NameOf(json));

    public bool Has(string member) => this[member] is not null;

    public Fields Required(string member) => this[member] ?? throw Violations.Of(null, root.PathOf(json, member), "not be null");

    /// <summary>Returns a member that must be one of the allowed strings, or null if it is absent.</summary>
    public string? Choice(string member, params ReadOnlySpan<string> allowed) => this[member]?.AsChoice(allowed);

    public string AsChoice(params ReadOnlySpan<string> allowed) =>
        AsString() is var text && allowed.Contains(text) ? text : throw Violated($"satisfy enum value set: [{string.Join(", ", allowed)}]");

    public string AsString()
    {
        try
        {
            return Of(JsonValueKind.String).GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw NotUnicode();
        }
    }

    public string AsString(int lengthMin, int lengthMax) =>
        AsString() is var text && text.Length >= lengthMin && text.Length <= lengthMax ? text : throw Outside("length", text.Length, lengthMin, lengthMax);

    public byte[] AsBytes()
    {
        try
        {
            return Of(JsonValueKind.String).GetBytesFromBase64();
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            throw DynamoException.Serialization($"'{Name}' is not valid Base64");
        }
    }

    /// <summary>Reads a Boolean. Like DynamoDB, it also accepts the strings "true" and "false".</summary>
    public bool AsBoolean() => json.ValueKind == JsonValueKind.String && AsString() is ("true" or "false") and var text
        ? text == "true"
        : json.ValueKind == JsonValueKind.True || Of(JsonValueKind.False).GetBoolean();

    public long AsNumber(long least, long most) => !Of(JsonValueKind.Number).TryGetDouble(out var number) || number < least || number > most
        ? throw Outside("value", number, least, most)
        : (long)number;

    /// <summary>Reads a time in Unix seconds.</summary>
    public double AsSeconds() =>
        Of(JsonValueKind.Number).TryGetDouble(out var seconds) && double.IsFinite(seconds) ? seconds : throw Violated("be a time");

    public IReadOnlyList<Fields> Elements(int countMin = 0, int countMax = int.MaxValue)
    {
        var count = Of(JsonValueKind.Array).GetArrayLength();
        var elements = count >= countMin && count <= countMax ? new List<Fields>(count) : throw Outside("length", count, countMin, countMax);
        foreach (var element in json.EnumerateArray())
        {
            elements.Add(new Fields(element, root));
        }

        return elements;
    }

    public List<(string Name, Fields Value)> Members()
    {
        var members = new List<(string, Fields)>(Of(JsonValueKind.Object).GetPropertyCount());
        try
        {
            foreach (var member in json.EnumerateObject())
            {
                members.Add((member.Name, new Fields(member.Value, root)));
            }
        }
        catch (InvalidOperationException)
        {
            throw NotUnicode();
        }

        return members;
    }

    /// <summary>Returns a hash of the value that ignores white space, escapes and member order.</summary>
    public byte[] Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        AppendTo(hash);
        return hash.GetHashAndReset();
    }

    public DynamoException Violated(string constraint) => Violations.Of(Shown, Path, constraint);

    private void AppendTo(IncrementalHash hash)
    {
        var parts = json.ValueKind == JsonValueKind.Object ? [.. Members().OrderBy(static member => member.Name, StringComparer.Ordinal)]
            : json.ValueKind == JsonValueKind.Array ? Elements().Select(static element => (Name: "", Value: element)).ToList()
            : null;
        Append($"{json.ValueKind} {(parts is not null ? parts.Count : json.ValueKind == JsonValueKind.String ? AsString() : json.GetRawText())}");
        foreach (var (member, value) in parts ?? [])
        {
            Append(member);
            value.AppendTo(hash);
        }

        void Append(string text) => hash.AppendData(Encoding.UTF8.GetBytes($"{text.Length}:{text}"));
    }

    private DynamoException Outside(string measure, double given, long least, long most) =>
        Violated(given < least ? Violations.AtLeast(measure, least) : Violations.AtMost(measure, most));

    private DynamoException NotUnicode() => DynamoException.Serialization($"'{Name}' has text that is not valid Unicode");

    private JsonElement Of(JsonValueKind kind) => json.ValueKind == kind ? json
        : throw DynamoException.Serialization($"'{Name}' is a JSON {json.ValueKind}, where {(kind == JsonValueKind.False ? "Boolean" : kind)} is expected");
}
