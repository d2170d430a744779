namespace Coterie.Host.Configuration;

/// <summary>The files of a data directory that say whether its node is a member. They can be read while another process locks it.</summary>
internal static class NodeFiles
{
    public const string Store = "store";
    public const string Member = "coterie.member";
    public const string Left = "coterie.left";
    public const string Token = "coterie.token";

    /// <summary>Marks the store of a member that shares its machine. It is lost or set aside with the store.</summary>
    public static string JoinedPath(string directory) => Path.Combine(directory, Store, "coterie.joined");

    /// <summary>Whether the node has a member's store. Only a node that shares its machine records that.</summary>
    public static bool HasJoined(string directory) => File.Exists(JoinedPath(directory)) && !HasLeft(directory);

    /// <summary>Whether the node has been a member and has not left, even if its store is gone.</summary>
    public static bool IsMember(string directory) => File.Exists(Path.Combine(directory, Member)) && !HasLeft(directory);

    /// <summary>The paths of the stores that were set aside, by the node or by an operator. None if the directory cannot be read.</summary>
    public static List<string> StoresSetAside(string directory)
    {
        try
        {
            // The pattern also matches the store itself, and the links that a running scrub has made to its files.
            var stores = Directory.EnumerateDirectories(directory, $"{Store}.*")
                .Where(static path => Path.GetFileName(path) is not (Store or $"{Store}.scrub"));
            return [.. stores.Order(StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public static bool HasLeft(string directory) => File.Exists(Path.Combine(directory, Left));

    /// <summary>Whether the node has left, and this <c>RejoinToken</c> does not let it join again.</summary>
    public static bool StaysOut(string directory, string token) => HasLeft(directory) && !IsNewToken(directory, token);

    public static bool IsNewToken(string directory, string token)
    {
        var file = Path.Combine(directory, Token);
        return token.Length > 0 && (!File.Exists(file) || File.ReadAllText(file) != token);
    }
}
