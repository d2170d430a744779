using System.Reflection;
using System.Runtime.InteropServices;

namespace Coterie.Storage.Rocks;

/// <summary>Selects and loads the build of RocksDB's native library for this system.</summary>
internal static class RocksLibrary
{
    /// <summary>The name that the bindings import.</summary>
    public const string Name = "rocksdb";

    private static readonly Assembly Bindings = typeof(RocksLibrary).Assembly;

    private static readonly Lazy<nint> Loaded = new(static () =>
    {
        var library = Load(RuntimeInformation.RuntimeIdentifier);
        NativeLibrary.SetDllImportResolver(Bindings, (name, _, _) => name == Name ? library : 0);
        return library;
    });

    /// <summary>Loads the library unless it is loaded already. Call this before the first native function.</summary>
    /// <exception cref="StorageFailedException">There is no library for this system.</exception>
    public static void EnsureLoaded() => _ = Loaded.Value;

    /// <summary>
    /// Returns the library's name for a .NET runtime identifier. The package has a musl build beside the glibc build. Alpine needs the musl
    /// build, but its own .NET reports an identifier such as alpine.3.22-x64.
    /// </summary>
    internal static string NameFor(string runtime) => runtime.Split('-', '.') switch
    {
        ["win", "arm64"] => throw new StorageFailedException(
            "RocksDB has no library for Windows on Arm. Use the x64 build of Coterie or of .NET, which Windows 11 emulates, or use WSL."),
        ["linux", "musl", ..] or ["alpine", ..] => Name + "-musl",
        _ => Name,
    };

    private static nint Load(string runtime)
    {
        try
        {
            return NativeLibrary.Load(NameFor(runtime), Bindings, searchPath: null);
        }
        catch (Exception exception) when (exception is DllNotFoundException or BadImageFormatException)
        {
            throw new StorageFailedException($"RocksDB's library for {runtime} cannot be loaded: {exception.Message}", exception);
        }
    }
}
