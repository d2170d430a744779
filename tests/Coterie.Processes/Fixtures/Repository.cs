namespace Coterie.Processes.Fixtures;

/// <summary>The source tree that these tests were built from.</summary>
internal static class Repository
{
    public static string Root { get; } = Find(new DirectoryInfo(AppContext.BaseDirectory));

    private static string Find(DirectoryInfo directory) => File.Exists(Path.Combine(directory.FullName, "Coterie.slnx")) ? directory.FullName : Find(directory.Parent!);
}
