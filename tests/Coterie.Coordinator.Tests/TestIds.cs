using Coterie.Model.Ids;

namespace Coterie.Coordinator.Tests;

/// <summary>Generates sequential ids.</summary>
internal sealed class TestIds : IdSource
{
    private int _next;

    public override Guid NextGuid() => new(++_next, 0, 0, new byte[8]);
}
