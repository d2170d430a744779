using System.Text.Json;
using Coterie.Campaigns.CrashImages;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Campaigns.Tests;

/// <summary>Checks a few hundred crash images of real stores whose writers were killed. A campaign checks thousands.</summary>
public sealed class CrashImageTests
{
    [Fact]
    public async Task Every_image_has_all_acknowledged_writes_or_names_the_damaged_file()
    {
        var summary = await SummaryAsync(images: 300, seed: 1);
        Assert.Equal(300, summary.GetProperty("images").GetInt32());
        Assert.True(summary.GetProperty("acknowledged_batches").GetInt64() > 100);
        var kinds = summary.GetProperty("kinds").EnumerateArray().ToDictionary(static kind => kind.GetProperty("kind").GetString()!);
        Assert.Equal(["CutOff", "Flipped", "Killed", "Torn", "TornManifest"], kinds.Keys.Order(StringComparer.Ordinal));

        // If no bit flips were detected, nothing would be checking for corruption.
        Assert.True(kinds["Flipped"].GetProperty("refused").GetInt32() > 20, summary.ToString());
    }

    [Fact]
    [Long]
    public async Task A_seed_decides_the_batches_and_the_kinds_of_images()
    {
        var first = await ChoicesAsync(seed: 1);
        Assert.Equal(first, await ChoicesAsync(seed: 1));
        Assert.NotEqual(first, await ChoicesAsync(seed: 3));

        static async Task<int[]> ChoicesAsync(int seed)
        {
            var summary = await SummaryAsync(images: 12, seed);
            var images = summary.GetProperty("kinds").EnumerateArray().Select(static kind => kind.GetProperty("images").GetInt32());
            return [summary.GetProperty("acknowledged_batches").GetInt32(), .. images];
        }
    }

    [Theory]
    [InlineData("checksum mismatch in 000012.sst", true)]
    [InlineData("checksum mismatch in 000013.sst", false)]
    [InlineData("the file MANIFEST-000005 may be corrupted", false)]
    public void A_refusal_must_name_the_file_that_was_damaged(string message, bool isAccepted) =>
        Assert.Equal(isAccepted, CrashImage.CheckRefusal(ImageKind.Flipped, "000012.sst", message) is null);

    [Fact]
    public void Only_a_flipped_bit_may_be_refused() => Assert.Equal(
        [ImageKind.Flipped],
        Enum.GetValues<ImageKind>().Where(static kind => CrashImage.CheckRefusal(kind, "000012.log", "000012.log is damaged") is null));

    [Fact]
    [Long]
    public async Task A_scrub_that_misses_damage_is_detected()
    {
        var output = new StringWriter();
        var options = CampaignOptions.Parse(["--crash-images", "200", "--json"], out _)!;
        var place = Directory.CreateTempSubdirectory("coterie-scrub-").FullName;
        Assert.Equal(1, await new CrashCampaign(options, output, new StringWriter(), static _ => { }, place).RunAsync());
        Directory.Delete(place, recursive: true);
        var failures = JsonElement.Parse(output.ToString()).GetProperty("failures").EnumerateArray().Select(static failure => failure.GetString()!).ToList();
        Assert.All(failures, static failure => Assert.Contains("the scrub says nothing", failure, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(21)]
    [InlineData(31)]
    [InlineData(97)]
    public async Task The_model_agrees_with_a_store_that_has_every_batch(int last)
    {
        var store = await StoreWith(Enumerable.Range(0, last + 1));
        Assert.Null(new CrashModel(7).Check(store, last));
        Assert.Contains("was acknowledged", new CrashModel(7).Check(store, last + 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_batch_that_is_missing_in_the_middle_is_found() =>
        Assert.NotNull(new CrashModel(7).Check(await StoreWith(Enumerable.Range(0, 40).Where(static number => number != 33)), 39));

    [Theory]
    [InlineData(StorageArea.Data)]
    [InlineData(StorageArea.Hints)]
    [InlineData(StorageArea.Trees)]
    public async Task Missing_or_extra_data_in_a_batch_is_detected(StorageArea area)
    {
        var store = await StoreWith(Enumerable.Range(0, 40));
        var batch = new StorageBatch();
        batch.Put(area, [9, 9], [1]);
        await store.CommitAsync(batch);
        Assert.Contains($"{area} has 0909", new CrashModel(7).Check(store, 39), StringComparison.Ordinal);
        batch.Clear();
        batch.DeleteRange(area, [0], [0xFF]);
        await store.CommitAsync(batch);
        Assert.Contains($"{area} lacks", new CrashModel(7).Check(store, 39), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_of_another_batch_is_found() => Assert.Contains("another value", new CrashModel(8).Check(await StoreWith([0]), 0), StringComparison.Ordinal);

    private static async Task<JsonElement> SummaryAsync(int images, int seed)
    {
        var output = new StringWriter();
        var options = CampaignOptions.Parse(["--crash-images", $"{images}", "--seeds", $"{seed}", "--json"], out _)!;
        Assert.True(await new CrashCampaign(options, output, new StringWriter()).RunAsync() == 0, output.ToString());
        return JsonElement.Parse(output.ToString());
    }

    private static async Task<MemoryEngine> StoreWith(IEnumerable<int> numbers)
    {
        var store = new MemoryEngine(new MemoryDisk(), TimeProvider.System, static () => TimeSpan.Zero, RowMerge.Merge);
        var model = new CrashModel(7);
        var batch = new StorageBatch();
        foreach (var number in numbers)
        {
            batch.Clear();
            model.Fill(batch, number);
            await store.CommitAsync(batch);
        }

        return store;
    }
}
