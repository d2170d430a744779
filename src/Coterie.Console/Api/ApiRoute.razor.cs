using Coterie.WebConsole.Components;
using Coterie.WebConsole.Http;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.JSInterop;

namespace Coterie.WebConsole.Api;

/// <summary>Shows an API operation and lets the user try it. The browser sends the request, so all usual guards apply.</summary>
public sealed partial class ApiRoute
{
    private const int ValueLengthMax = 1_000;
    private const int BodyLengthMax = 16_384;

    /// <summary>Null while the operation is collapsed.</summary>
    private ApiCall? _call;
    private string _status = "";
    private bool _asking;

    /// <summary>The request that the status and the answer belong to; null before the first.</summary>
    private (string Address, string? Body)? _sent;

    /// <summary>Whether the last try was refused for a missing value.</summary>
    private bool _wasIncomplete;

    [Parameter, EditorRequired]
    public required string OperationId { get; set; }

    private string Id => $"route-{OperationId}";

    private ApiOperation Operation => Description.Operations.First(operation => operation.Id == OperationId);

    private static void Fill(ApiCall call, ApiParameter parameter, ChangeEventArgs change) => call.Values[parameter.Name] = change.Value as string ?? "";

    private static string Help(ApiParameter parameter) =>
        $"{(parameter.IsRequired ? "Required. " : "")}{parameter.Description}.{(parameter.Example is { } example ? $" Example: {example}" : "")}";

    private string FieldOf(ApiParameter parameter) => $"{Id}-{parameter.Name}";

    private string StatusOf(ApiCall call) =>
        _wasIncomplete && call.Missing is { Count: > 0 } missing ? $"Fill in {string.Join(", ", missing)} first."
        : _asking ? "Waiting for the answer…"
        : _sent is not { } sent ? ""
        : sent == (call.Address, call.Body) ? _status
        : $"Before your change: {_status}";

    private void Toggle() => (_call, _sent, _wasIncomplete) = (_call is null ? new ApiCall(Operation) : null, null, false);

    private async Task TryAsync(FormSubmitEventArgs form)
    {
        if (_asking || _call is not { } call)
        {
            return;
        }

        foreach (var parameter in Operation.Parameters)
        {
            call.Values[parameter.Name] = form.ValueOf(FieldOf(parameter));
        }

        call.Body = Operation.Body is null ? null : form.ValueOf($"{Id}-body");
        _wasIncomplete = call.Missing.Count > 0;
        if (_wasIncomplete)
        {
            return;
        }

        var (address, body) = (call.Address, call.Body);
        (_asking, _sent) = (true, (address, body));
        try
        {
            // Loaded on demand, since no other page needs the script.
            await Script.InvokeVoidAsync("import", $"./{EmbeddedAssets.Address("api.js")}");

            // Without a cancellation token the call would end after a minute, and a repair can take longer.
            var status = await Script.InvokeAsync<int>(
                "coterieApi.send", CancellationToken.None, $"{Id}-answer", Operation.Method, address, body, Operation.Writes);
            _status = status != 0 ? $"{status} {ReasonPhrases.GetReasonPhrase(status)}"
                : Operation.Writes ? "The console did not answer. The request may or may not have run."
                : "The console did not answer.";
        }
        catch (Exception e) when (e is JSException or JSDisconnectedException)
        {
            _status = "The browser could not send the request.";
        }
        finally
        {
            _asking = false;
        }
    }
}
