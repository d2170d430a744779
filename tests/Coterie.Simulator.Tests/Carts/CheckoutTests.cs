using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Carts;

public sealed class CheckoutTests
{
    private static readonly CheckoutRun Short = new() { Span = TimeSpan.FromSeconds(5) };

    [Fact]
    [Quick]
    public void Each_line_is_in_the_cart_or_removed_or_in_one_order() =>
        new CheckoutRun().MustHold(20, "checkout without lines", "checkout repeated", "checkout of the remaining lines", "fault: cut");

    /// <summary>Faults may prevent every checkout. To have none here, the faults end before the devices first act.</summary>
    [Fact]
    public void A_run_without_an_order_places_one_after_its_faults() =>
        Assert.Null(new CheckoutRun { Span = TimeSpan.FromSeconds(1), Tick = TimeSpan.FromSeconds(4) }.Run(1).Wrong);

    [Fact]
    [Long]
    public void Checkouts_keep_their_guarantee_while_ranges_move() => RunCatalog.Find("members-checkouts").MustHold(6, "fault: joined");

    [Fact]
    public void Orders_without_claims_are_found() =>
        (Short with { Mistake = CheckoutMistake.NoClaims }).MustBeFound(Short, 5, "in several places");

    [Fact]
    public void Deleting_the_view_of_a_repeated_checkout_is_found() =>
        (Short with { Mistake = CheckoutMistake.DeletesView }).MustBeFound(Short, 5, "is lost");
}
