namespace Coterie.Coordinator.Hints;

/// <summary>A callback for when a hint is durable, used by writes at ANY and by batch replay. It must be quick and not throw.</summary>
internal interface IHintSink
{
    /// <summary>Called once per queued hint, possibly on another thread and before the call that queued it returns.</summary>
    void OnHint(bool durable);
}
