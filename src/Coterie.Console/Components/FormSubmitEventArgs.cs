namespace Coterie.WebConsole.Components;

/// <summary>
/// A form's submission, with what its fields showed at that moment. A form that can write uses it instead of the values of earlier input
/// events, which are lost with a broken connection. The form needs <c>method="dialog"</c>, so that the browser does not send it too.
/// </summary>
public sealed class FormSubmitEventArgs : EventArgs
{
    /// <summary>The values by the fields' ids.</summary>
    public IReadOnlyDictionary<string, string> Fields { get; init; } = new Dictionary<string, string>();

    /// <summary>Returns an empty string if there is no such field.</summary>
    public string ValueOf(string id) => Fields.GetValueOrDefault(id, "");
}
