namespace Coterie.Host.Access;

/// <summary>Creates files for secrets, readable only by their owner from the moment of creation.</summary>
public static class PrivateFile
{
    /// <exception cref="IOException">The file already exists or cannot be created.</exception>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }
}
