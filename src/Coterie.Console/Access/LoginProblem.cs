using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Access;

/// <summary>The reason why a login failed.</summary>
/// <param name="IsRefusal">True if a node rejected the credentials; false if no node could check them, so they may be right.</param>
internal sealed record LoginProblem(bool IsRefusal, string Reason)
{
    /// <summary>The HTTP status code.</summary>
    public int Status => IsRefusal ? StatusCodes.Status401Unauthorized : StatusCodes.Status503ServiceUnavailable;
}
