using System.Runtime.InteropServices;
using System.Text.Json;

namespace Coterie.Dynamo.Requests;

/// <summary>The outermost JSON value of a request. It finds the place of a value when an error needs it, so valid requests build no paths.</summary>
internal sealed class RequestRoot(JsonElement root, string name)
{
    /// <summary>The parameters whose member names are chosen by the client.</summary>
    private static readonly string[] Maps =
        ["Item", "Key", "M", "ExpressionAttributeValues", "Expected", "AttributeUpdates", "KeyConditions", "QueryFilter", "ScanFilter"];

    /// <summary>Returns the name of the member that is the value, or that is the list around it.</summary>
    public string NameOf(JsonElement value) => StepsTo(value).LastOrDefault(static step => step.Member is not null).Member ?? name;

    /// <summary>Returns the path as DynamoDB's messages write it, such as <c>keySchema.1.member.keyType</c>.</summary>
    /// <param name="member">A missing member of the value, to end the path with.</param>
    public string PathOf(JsonElement value, string? member = null)
    {
        var steps = StepsTo(value);
        if (member is not null)
        {
            steps.Add((member, 0));
        }

        // Only the paths in a batch keep their capitals.
        var isBatch = steps is [("RequestItems", _), ..];
        var (parts, isInMap) = (new List<string>(), false);
        foreach (var (key, position) in steps)
        {
            parts.Add(key is null ? $"{position}.member" : isInMap ? $"{key}.member" : isBatch ? key : JsonNamingPolicy.CamelCase.ConvertName(key));
            isInMap = !isInMap && (key == "RequestItems" || Maps.Contains(key));
        }

        return parts.Count == 0 ? name : string.Join('.', parts);
    }

    private static bool Holds(JsonElement outer, JsonElement value) => JsonMarshal.GetRawUtf8Value(outer).Overlaps(JsonMarshal.GetRawUtf8Value(value));

    /// <summary>Each step has a member's name, or else a position in a list, counted from 1.</summary>
    private List<(string? Member, int Position)> StepsTo(JsonElement value)
    {
        var steps = new List<(string?, int)>();
        for (var at = root; JsonMarshal.GetRawUtf8Value(at).Length > JsonMarshal.GetRawUtf8Value(value).Length;)
        {
            if (at.ValueKind == JsonValueKind.Object)
            {
                var member = at.EnumerateObject().First(one => Holds(one.Value, value));
                steps.Add((member.Name, 0));
                at = member.Value;
            }
            else
            {
                (var index, at) = at.EnumerateArray().Index().First(one => Holds(one.Item, value));
                steps.Add((null, index + 1));
            }
        }

        return steps;
    }
}
