using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coterie.Cli.Migrate.Progress;

/// <summary>The state on disk: a line of JSON, and a line with its SHA-256. It is replaced as a whole, so that it is always the one before or the one after.</summary>
internal static class StateFile
{
    /// <summary>Null: there is none yet.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or of a later version of this program.</exception>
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
                $"{path} is damaged, or is not a migration state file. Name another with --state, or remove it: the migration then starts over, and will not delete rows that were deleted in the source in the meantime");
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

        // Written through: the new name must not be on the disk before the bytes are.
        using (var file = new FileStream(next, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Options = FileOptions.WriteThrough }))
        {
            file.Write(Encoding.UTF8.GetBytes($"{json}\n{Sum(json)}\n"));
        }

        File.Move(next, path, overwrite: true);
    }

    private static string Sum(string json) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)));
}
