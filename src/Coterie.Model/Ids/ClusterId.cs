namespace Coterie.Model.Ids;

/// <summary>A cluster's random id, assigned at bootstrap and all zeros before it. Every handshake between nodes checks it.</summary>
public readonly record struct ClusterId(Guid Value)
{
    public static ClusterId None => default;

    public override string ToString() => Value.ToString("D");
}
