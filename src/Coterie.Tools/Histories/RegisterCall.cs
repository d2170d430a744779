namespace Coterie.Tools.Histories;

/// <summary>One read or write of a register, as seen by its client.</summary>
/// <param name="Value">The value written or read. Written values are unique and non-zero; zero means never written.</param>
/// <param name="Called">The time at which the request was sent, in any unit.</param>
/// <param name="Returned">The response time, or null if unanswered: the call may then take effect at any later time, or never.</param>
/// <param name="Expected">A compare-and-set's expected value. A failed compare-and-set is recorded as a read of the actual value.</param>
public sealed record RegisterCall(bool IsWrite, long Value, long Called, long? Returned, long? Expected = null)
{
    /// <summary>The value of a register before its first write.</summary>
    public const long Nothing = 0;
}
