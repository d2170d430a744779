namespace Coterie.Dynamo.Requests;

/// <summary>Words a violated constraint of a request's member as DynamoDB does. Programs match on these messages.</summary>
internal static class Violations
{
    /// <summary>The most characters of a value or a path in a message. A name that is slightly too long is still shown whole.</summary>
    public const int ShownMax = 1024;

    /// <param name="value">The offending value, or null if it is missing.</param>
    /// <param name="constraints">Each continues the sentence "Member must".</param>
    public static DynamoException Of(string? value, string path, params string[] constraints)
    {
        // Where DynamoDB keeps a path's capitals, it shows no value.
        var shown = path is [>= 'A' and <= 'Z', ..] ? "" : value is null ? "null " : $"'{Bounded(value)}' ";
        var errors = constraints.Select(constraint => $"Value {shown}at '{Bounded(path)}' failed to satisfy constraint: Member must {constraint}");
        return Detected([.. errors]);
    }

    public static DynamoException Detected(params string[] errors) => DynamoException.FinalValidation(
        $"{errors.Length} validation error{(errors.Length > 1 ? "s" : "")} detected: {string.Join("; ", errors)}");

    /// <param name="measure"><c>length</c> or <c>value</c>.</param>
    public static string AtLeast(string measure, long least) => $"have {measure} greater than or equal to {least}";

    public static string AtMost(string measure, long most) => $"have {measure} less than or equal to {most}";

    public static string Bounded(string text) => text.Length <= ShownMax ? text : $"{text[..ShownMax]}…";
}
