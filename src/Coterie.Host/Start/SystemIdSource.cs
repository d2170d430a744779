namespace Coterie.Host.Start;

/// <summary>Generates random ids with <see cref="Guid.NewGuid"/>, which uses the system's cryptographic random source.</summary>
internal sealed class SystemIdSource : IdSource
{
    public override Guid NextGuid() => Guid.NewGuid();
}
