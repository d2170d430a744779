using Coterie.Storage.Merkle;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Storage.Tests.Merkle;

public sealed class RecentWritesTests
{
    private const ulong Written = 1 << 16, Other = 2 << 16;

    private readonly FakeTimeProvider _time = new();
    private readonly RecentWrites _recent;

    public RecentWritesTests() => _recent = new RecentWrites(_time, TimeSpan.FromSeconds(5), max: 2);

    [Theory]
    [InlineData(true, 1, 1, 1)]
    [InlineData(true, 5)]
    [InlineData(false, 5, 5)]
    [InlineData(false, 10)]
    public void A_key_is_recent_for_one_to_two_windows(bool isRecent, params int[] pauses)
    {
        _recent.Add(Written);
        foreach (var seconds in pauses)
        {
            _time.Advance(TimeSpan.FromSeconds(seconds));
            _recent.TryRotate();
        }

        Assert.Equal(isRecent, _recent.Contains(Written));
    }

    [Theory]
    [InlineData(false, 1, 1, 1)]
    [InlineData(true, 1, 3, 4)]
    public void All_keys_are_recent_after_too_many_different_ones(bool isRecent, params int[] keys)
    {
        Array.ForEach(keys, key => _recent.Add((ulong)key << 16));
        Assert.Equal(isRecent, _recent.Contains(Other));
    }
}
