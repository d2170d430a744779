namespace Coterie.Model.Ids;

/// <summary>Generates new ids. It is injected so that a simulated cluster is reproducible from a seed.</summary>
public abstract class IdSource
{
    /// <summary>A random (version 4) UUID.</summary>
    public abstract Guid NextGuid();
}
