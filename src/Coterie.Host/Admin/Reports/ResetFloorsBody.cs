namespace Coterie.Host.Admin;

/// <summary>The body of a POST to <c>/reset-floors</c>, and of its response.</summary>
/// <param name="UnixMilliseconds">In the request, the caller's time. In the response, the time from which writes are accepted.</param>
public sealed record ResetFloorsBody(long UnixMilliseconds = 0);
