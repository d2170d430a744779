using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coterie.Dynamo.Requests;

/// <summary>
/// A JSON value in a request. As in DynamoDB, null means absent, unknown members are ignored, a wrong JSON type is a serialization error,
/// and a missing or invalid value is a validation error.
/// </summary>
/// <param name="name">The value's name, for error messages.</param>
internal readonly struct Fields(JsonElement json, string name)
{
    /// <summary>Returns the named member, or null if it is absent.</summary>
    public Fields? this[string member]
    {
        get
        {
            try
            {
                return Of(JsonValueKind.Object).TryGetProperty(member, out var value) && value.ValueKind != JsonValueKind.Null ? new Fields(value, member) : null;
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

    public bool Has(string member) => this[member] is not null;

    public Fields Required(string member) => this[member] ?? throw DynamoException.Validation(
        $"1 validation error detected: Value null at '{member}' failed to satisfy constraint: Member must not be null");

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

    public string AsString(int lengthMin, int lengthMax) => AsString() is var text && text.Length >= lengthMin && text.Length <= lengthMax ? text : throw Length(lengthMin, lengthMax);

    public byte[] AsBytes()
    {
        try
        {
            return Of(JsonValueKind.String).GetBytesFromBase64();
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            throw DynamoException.Serialization($"'{Quoted.Of(name)}' is not valid Base64");
        }
    }

    /// <summary>Reads a Boolean. Like DynamoDB, it also accepts the strings "true" and "false".</summary>
    public bool AsBoolean() => json.ValueKind == JsonValueKind.String && AsString() is ("true" or "false") and var text
        ? text == "true"
        : json.ValueKind == JsonValueKind.True || Of(JsonValueKind.False).GetBoolean();

    public long AsNumber(long least, long most) => !Of(JsonValueKind.Number).TryGetDouble(out var number) || number < least || number > most
        ? throw Violated($"have value between {least} and {most}")
        : (long)number;

    public IReadOnlyList<Fields> Elements(int countMin = 0, int countMax = int.MaxValue)
    {
        var count = Of(JsonValueKind.Array).GetArrayLength();
        var elements = count >= countMin && count <= countMax ? new List<Fields>(count) : throw Length(countMin, countMax);
        foreach (var element in json.EnumerateArray())
        {
            elements.Add(new Fields(element, name));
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
                var key = member.Name;
                members.Add((key, new Fields(member.Value, key)));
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

    public DynamoException Violated(string constraint) =>
        DynamoException.Validation($"1 validation error detected: Value at '{Quoted.Of(name)}' failed to satisfy constraint: Member must {constraint}");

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

    private DynamoException Length(int least, int most) => Violated(most == int.MaxValue ? $"have length greater than or equal to {least}" : $"have length between {least} and {most}");

    private DynamoException NotUnicode() => DynamoException.Serialization($"'{Quoted.Of(name)}' has text that is not valid Unicode");

    private JsonElement Of(JsonValueKind kind) => json.ValueKind == kind ? json
        : throw DynamoException.Serialization($"'{Quoted.Of(name)}' is a JSON {json.ValueKind}, where {(kind == JsonValueKind.False ? "Boolean" : kind)} is expected");
}
