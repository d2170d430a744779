using Coterie.Storage.Rocks;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>Tests how often free space is measured, and how often the reserve is tested.</summary>
public sealed class SpaceChecksTests
{
    private const int Reserve = 1 << 20;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_check_that_found_ample_space_holds_for_a_tenth_of_a_second()
    {
        var checks = new SpaceChecks(Reserve, _time);
        Assert.True(checks.IsDue(1));
        checks.Checked(isAmple: true);

        _time.Advance(TimeSpan.FromMilliseconds(99));
        Assert.False(checks.IsDue(1));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(checks.IsDue(1));
    }

    [Fact]
    public void The_batch_that_completes_a_sixteenth_of_the_reserve_is_checked()
    {
        var checks = new SpaceChecks(Reserve, _time);
        checks.Checked(isAmple: true);

        Assert.False(checks.IsDue((Reserve / 16) - 1));
        Assert.True(checks.IsDue(1));
    }

    [Fact]
    public void Every_commit_is_checked_near_a_full_disk()
    {
        var checks = new SpaceChecks(Reserve, _time);
        checks.Checked(isAmple: true);
        checks.Checked(isAmple: false);

        Assert.True(checks.IsDue(0));
    }

    [Fact]
    public void The_reserve_is_tested_when_free_space_has_fallen_by_a_quarter_of_it_from_its_highest()
    {
        const long Free = 100 * Reserve;
        var directory = Directory.CreateTempSubdirectory("coterie-space-");
        var guard = new SpaceGuard(directory.FullName, Reserve, static () => 0);

        Assert.Equal(1, TestsAfter(Free));
        Assert.Equal(1, TestsAfter(Free + Reserve));
        Assert.Equal(1, TestsAfter(Free + (Reserve * 3 / 4) + 1));
        Assert.Equal(2, TestsAfter(Free + (Reserve * 3 / 4)));
        directory.Delete();

        long TestsAfter(long free)
        {
            Assert.Null(guard.Problem(free));
            return guard.Tests;
        }
    }
}
