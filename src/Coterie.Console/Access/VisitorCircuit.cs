using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Coterie.WebConsole.Access;

#pragma warning disable BL0013 // A circuit keeps its first session, and the timer below notices when that ends.

/// <summary>Binds a Blazor circuit to its session, keeps the session alive, and ignores input once the session has ended.</summary>
internal sealed class VisitorCircuit(Visitor visitor, Sessions sessions, AuthenticationStateProvider who, TimeProvider time) : CircuitHandler, IDisposable
{
    private ITimer? _checks;

    public override async Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        var id = (await who.GetAuthenticationStateAsync()).User.FindFirst(SessionGate.Claim)?.Value;
        visitor.Session = await sessions.FindAsync(id) ?? throw new InvalidOperationException("The session of this page has ended.");
        _checks = time.CreateTimer(_ => _ = sessions.FindAsync(id), null, Sessions.BetweenChecks, Sessions.BetweenChecks);
    }

    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(Func<CircuitInboundActivityContext, Task> next) =>
        context => visitor.Session is { Ended.IsCancellationRequested: true } ? Task.CompletedTask : next(context);

    public void Dispose() => _checks?.Dispose();
}
