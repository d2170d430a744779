using Xunit.v3;

namespace Coterie;

/// <summary>Which tier of <c>test.sh</c> is running. docs/HACKING.md says which tier a test belongs in.</summary>
internal static class Tier
{
    /// <summary><c>./test.sh --long</c> runs every test, with all its seeds and iterations.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("COTERIE_TIER") == "long";

    /// <summary>Returns <paramref name="full"/> in the long tier, and <paramref name="usual"/> otherwise.</summary>
    public static int Count(int usual, int full) => IsLong ? full : usual;
}

/// <summary>Sets the trait that <c>test.sh</c> filters by. A test without one is quick.</summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
internal abstract class TierAttribute(string tier) : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", tier)];
}

/// <summary>Runs in <c>./test.sh</c>, although its class or assembly is marked <see cref="IntegrationAttribute"/>.</summary>
internal sealed class QuickAttribute() : TierAttribute("quick");

/// <summary>Runs in <c>./test.sh --integration</c>.</summary>
internal sealed class IntegrationAttribute() : TierAttribute("integration");

/// <summary>Runs only in <c>./test.sh --long</c>, whatever its class or assembly is marked with.</summary>
internal sealed class LongAttribute() : TierAttribute("long");
