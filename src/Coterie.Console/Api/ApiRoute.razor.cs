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

    [Parameter, EditorRequired]
    public required string OperationId { get; set; }

    private string Id => $"route-{OperationId}";

    private ApiOperation Operation => Description.Operations.First(operation => operation.Id == OperationId);

    private static void Fill(ApiCall call, ApiParameter parameter, ChangeEventArgs change) => call.Values[parameter.Name] = change.Value as string ?? "";

    private static string Help(ApiParameter parameter) =>
        $"{(parameter.IsRequired ? "Required. " : "")}{parameter.Description}.{(parameter.Example is { } example ? $" Example: {example}" : "")}";

    private void Toggle() => (_call, _status) = (_call is null ? new ApiCall(Operation) : null, "");

    private async Task TryAsync()
    {
        if (_asking || _call is not { } call)
        {
            return;
        }

        if (call.Missing is { Count: > 0 } missing)
        {
            _status = $"Fill in {string.Join(", ", missing)} first.";
            return;
        }

        (_asking, _status) = (true, "Waiting for the answer…");
        try
        {
            // Loaded on demand, since no other page needs the script.
            await Script.InvokeVoidAsync("import", $"./{EmbeddedAssets.Address("api.js")}");

            // Without a cancellation token the call would end after a minute, and a repair can take longer.
            var status = await Script.InvokeAsync<int>("coterieApi.send", CancellationToken.None, $"{Id}-answer", Operation.Method, call.Address, call.Body, Operation.Writes);
            _status = call != _call ? "" : status == 0 ? "The console did not answer." : $"{status} {ReasonPhrases.GetReasonPhrase(status)}";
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
