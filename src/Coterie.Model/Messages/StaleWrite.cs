namespace Coterie.Model.Messages;

/// <summary>The body of the reply that refuses a write as stale. It is empty unless it names the cause.</summary>
public static class StaleWrite
{
    public static ReadOnlySpan<byte> Body(bool isFloorAhead) => isFloorAhead ? [1] : [];

    /// <summary>Whether the replica's floor is in the future, so that it refuses every write to the table.</summary>
    public static bool IsFloorAhead(ReadOnlySpan<byte> body) => body is [1];
}
