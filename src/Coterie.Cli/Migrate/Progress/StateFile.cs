using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>The migration state on disk: a line of JSON and a line with its SHA-256. The file is replaced atomically.</summary>
internal static class StateFile
{
    /// <summary>Returns null if the file does not exist yet.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or was written by a different version of this program.</exception>
    public static MigrationState? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        var lines = File.ReadAllText(path).Split('\n');
        if (lines is not [var json, var sum, ""] || Sum(json) != sum)
        {
            throw new InvalidDataException(
                $"{path} is damaged, or is not a migration state file. Name another with --state, or remove it: the migration "
                    + "then starts over, and will not delete rows that were deleted in the source in the meantime");
        }

        var state = JsonSerializer.Deserialize(json, MigrationStateJson.Default.MigrationState)!;
        return state.Version == MigrationState.CurrentVersion
            ? state
            : throw new InvalidDataException($"{path} was written by another version of this program ({state.Version}; this one reads {MigrationState.CurrentVersion})");
    }

    public static void Write(string path, MigrationState state)
    {
        var json = JsonSerializer.Serialize(state, MigrationStateJson.Default.MigrationState);
        var next = path + ".next";

        // Use write-through, so that the contents reach the disk before the rename does.
        using (var file = new FileStream(next, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Options = FileOptions.WriteThrough }))
        {
            file.Write(Encoding.UTF8.GetBytes($"{json}\n{Sum(json)}\n"));
        }

        File.Move(next, path, overwrite: true);
    }

    private static string Sum(string json) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)));
}
