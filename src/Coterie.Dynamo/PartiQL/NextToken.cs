using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;

namespace Coterie.Dynamo.PartiQL;

/// <summary>
/// The position at which a page of a SELECT starts. Its text is the fingerprint, the part and the key's values, separated by dots. It is
/// not signed: a changed token can only choose another position among the items that the statement reads anyway.
/// </summary>
/// <param name="Fingerprint">A hash of the statement and its parameters.</param>
/// <param name="Part">The index of the statement's Query that is read first. 0 for a Scan.</param>
/// <param name="After">The key after which that Query or Scan resumes, or null if it starts at its beginning.</param>
internal readonly record struct NextToken(string Fingerprint, int Part, Item? After)
{
    private const int FingerprintBytes = 12;

    /// <summary>Returns the position in the request's NextToken, or the beginning if it has none.</summary>
    /// <param name="key">The key attributes of the table, and of the index if the statement reads one.</param>
    /// <param name="parts">The number of the statement's Queries, or 1 for a Scan.</param>
    public static NextToken Of(Fields request, IEnumerable<KeyAttribute> key, int parts)
    {
        if (request["NextToken"]?.AsString(1, DynamoLimits.NextTokenLengthMax).Split('.') is not { } fields)
        {
            return new NextToken(FingerprintOf(request), 0, null);
        }

        var attributes = key.Distinct().OrderBy(static part => part.Name, StringComparer.Ordinal).ToList();
        if (fields is not [var fingerprint, var number, .. var values] || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var part))
        {
            throw Invalid();
        }

        return fingerprint != FingerprintOf(request) ? throw DynamoException.Validation("NextToken does not match request")
            : part >= parts || (values.Length != 0 && values.Length != attributes.Count) ? throw Invalid()
            : new NextToken(fingerprint, part, values.Length == 0 ? null : new Item(attributes.Zip(values).ToDictionary(static pair => pair.First.Name, Decode)));
    }

    public string Encode() => string.Join('.', (After ?? Item.Empty).Attributes.OrderBy(static attribute => attribute.Key, StringComparer.Ordinal)
        .Select(static attribute => attribute.Value.Kind == ItemKind.N ? Encoding.UTF8.GetBytes(attribute.Value.Number.ToString()) : attribute.Value.Bytes)
        .Select(static bytes => Base64Url.EncodeToString(bytes.Span))
        .Prepend(FormattableString.Invariant($"{Fingerprint}.{Part}")));

    private static string FingerprintOf(Fields request) =>
        Base64Url.EncodeToString(SHA256.HashData([.. request.Required("Statement").Hash(), .. request["Parameters"]?.Hash() ?? []]).AsSpan(0, FingerprintBytes));

    private static ItemValue Decode((KeyAttribute Attribute, string Text) value)
    {
        try
        {
            var bytes = Base64Url.DecodeFromChars(value.Text);
            return value.Attribute.Kind == ItemKind.N ? ItemValue.Of(ItemNumber.Parse(Encoding.UTF8.GetString(bytes))) : ItemValue.OfBytes(value.Attribute.Kind, bytes);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw Invalid();
        }
    }

    private static DynamoException Invalid() => DynamoException.Validation("Invalid NextToken");
}
