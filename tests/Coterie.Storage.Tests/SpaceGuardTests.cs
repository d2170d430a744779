using Coterie.Storage.Rocks;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests;

/// <summary>Tests how often free space is checked, and how often the reserve is tested.</summary>
public sealed class SpaceGuardTests : IDisposable
{
    private const int Reserve = 1 << 20;
    private const long Ample = 100 * Reserve;

    private readonly FakeTimeProvider _time = new();
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-space-");
    private readonly SpaceGuard _guard;

    public SpaceGuardTests()
    {
        _guard = new SpaceGuard(_directory.FullName, Reserve, static () => 0) { Time = _time };
        Assert.True(_guard.IsCheckDue(0));
        Assert.Equal(1, TestsAfter(Ample));
    }

    public void Dispose() => _directory.Delete();

    [Fact]
    public void A_check_that_found_ample_space_holds_for_a_tenth_of_a_second()
    {
        _time.Advance(TimeSpan.FromMilliseconds(99));
        Assert.False(_guard.IsCheckDue(1));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_guard.IsCheckDue(1));
    }

    [Fact]
    public void Every_commit_is_checked_near_a_full_disk()
    {
        TestsAfter((8 * Reserve) - 1);

        Assert.True(_guard.IsCheckDue(0));
    }

    [Fact]
    public void Every_commit_is_checked_after_a_failed_test()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux tests the reserve");
        var obstacle = _directory.CreateSubdirectory("missing");
        var guard = new SpaceGuard(obstacle.FullName, Reserve, static () => 0) { Time = _time };
        Assert.True(guard.IsCheckDue(0));
        Assert.Null(guard.Problem(Ample));

        obstacle.Delete();
        Assert.NotNull(guard.Problem(Ample - Reserve));

        Assert.True(guard.IsCheckDue(0));
    }

    [Fact]
    public void Commits_of_a_quarter_of_the_reserve_start_a_test_although_others_free_more()
    {
        Assert.False(_guard.IsCheckDue((Reserve / 4) - 1));
        Assert.True(_guard.IsCheckDue(1));
        Assert.Equal(2, TestsAfter(2 * Ample));
        Assert.False(_guard.IsCheckDue(1));
    }

    [Fact]
    public void A_fall_of_free_space_by_a_quarter_of_the_reserve_from_its_highest_starts_a_test()
    {
        Assert.Equal(1, TestsAfter(Ample + Reserve));
        Assert.Equal(1, TestsAfter(Ample + (Reserve * 3 / 4) + 1));
        Assert.Equal(2, TestsAfter(Ample + (Reserve * 3 / 4)));
    }

    private long TestsAfter(long free)
    {
        Assert.Null(_guard.Problem(free));
        return _guard.Tests;
    }
}
