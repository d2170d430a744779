using Coterie.Host.Access;

namespace Coterie.Host.Tests.Access;

public sealed class PrivateFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-private-");

    private string Secret => Path.Combine(_directory.FullName, "secret");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void An_existing_file_is_kept_and_nothing_is_left_beside_it()
    {
        PrivateFile.Write(Secret, "first");

        Assert.Throws<IOException>(() => PrivateFile.Write(Secret, "second"));

        Assert.Equal(["first"], _directory.GetFiles().Select(static file => File.ReadAllText(file.FullName)));
    }

    [Fact]
    public void A_failure_after_the_file_was_opened_leaves_no_empty_file()
    {
        Assert.Throws<ArgumentNullException>(() => PrivateFile.Write(Secret, null!));

        Assert.Empty(_directory.GetFiles());
    }
}
