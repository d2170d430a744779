using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Coterie.Model;

/// <summary>
/// Invariant checks that also run in Release builds. <see cref="That"/> guards stored data, the ring and replication: a failure stops the
/// node, since being down is better than being wrong. <see cref="Request"/> fails only the current request, so that one poison query cannot
/// take down each coordinator in turn.
/// </summary>
public static class Check
{
    /// <exception cref="BrokenInvariantException">The condition is false: the node must stop.</exception>
    public static void That([DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        if (!condition)
        {
            throw new BrokenInvariantException(what);
        }
    }

    /// <exception cref="BrokenRequestException">The condition is false: the request fails, but the node keeps running.</exception>
    public static void Request([DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        if (!condition)
        {
            throw new BrokenRequestException(what);
        }
    }
}

/// <summary>Thrown when an invariant is violated. The node's host must stop the node.</summary>
public sealed class BrokenInvariantException(string what) : Exception($"Broken invariant: {what}");

/// <summary>Thrown when a check fails within one request. The client gets a server error, and the failure is counted.</summary>
public sealed class BrokenRequestException(string what) : Exception($"Broken request: {what}");
