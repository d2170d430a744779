namespace Coterie.Coordinator.Hints;

/// <summary>Receives the result of storing a hint, for writes at ANY and for batch replay. The callback must be quick and must not throw.</summary>
internal interface IHintSink
{
    /// <summary>Called once per queued hint, possibly on another thread and before the call that queued it returns.</summary>
    void OnHint(bool durable);
}
