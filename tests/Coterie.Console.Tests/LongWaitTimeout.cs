using Bunit;

[assembly: AssemblyFixture(typeof(Coterie.WebConsole.Tests.LongWaitTimeout))]

namespace Coterie.WebConsole.Tests;

/// <summary>Raises bUnit's wait timeout far above what a page needs, even on a machine that is busy with other tests.</summary>
public sealed class LongWaitTimeout
{
    public LongWaitTimeout() => BunitContext.DefaultWaitTimeout = TimeSpan.FromSeconds(60);
}
