using System.Text.Json;
using Coterie.Node;
using Coterie.Storage.Files;
using Coterie.Storage.Writer;

namespace Coterie.Host.Start;

/// <summary>Persists a data directory's <see cref="SyncMark"/>, and identifies the current system boot.</summary>
/// <param name="path">The file that stores the mark.</param>
/// <param name="bootIdFile">The file from which the operating system's boot id is read.</param>
internal sealed class SyncMarkFile(string path, string bootIdFile)
{
    private SyncMark? _noted;
    private string _boot = "";

    /// <summary>Updates the mark at startup. Call this before opening the store.</summary>
    /// <returns>Whether writes may have been lost.</returns>
    /// <exception cref="IOException">The mark cannot be written, or the boot id is unavailable.</exception>
    public bool Begin(SyncMode mode)
    {
        var found = Read();
        if (found is null && mode == SyncMode.Group)
        {
            return false;
        }

        // Only Linux has this file. Elsewhere each start counts as a new boot, so any crash triggers a comparison with peers.
        _boot = OperatingSystem.IsLinux() || File.Exists(bootIdFile) ? File.ReadAllText(bootIdFile).Trim() : Guid.NewGuid().ToString();
        if (_boot.Length == 0)
        {
            // Without a boot id, a machine crash could not be told apart from a process crash.
            throw new IOException($"{bootIdFile} is empty: cannot identify the current boot");
        }

        _noted = SyncMark.AtStart(found, _boot, mode);
        Note();
        return _noted is { HasLost: true };
    }

    /// <summary>Updates the mark once the node has started.</summary>
    /// <exception cref="IOException">The mark cannot be written.</exception>
    public void Started(SyncMode mode)
    {
        var before = _noted;
        _noted = SyncMark.Started(_boot, mode);
        if (_noted != before)
        {
            Note();
        }
    }

    /// <summary>Updates the mark once the store has been closed.</summary>
    /// <exception cref="IOException">The mark cannot be written.</exception>
    public void Stopped(bool isStoreWhole)
    {
        var before = _noted;
        _noted = SyncMark.Stopped(before, isStoreWhole);
        if (_noted != before)
        {
            Note();
        }
    }

    private SyncMark? Read()
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), SyncMarkJson.Default.SyncMark) ?? Unknown : null;
        }
        catch (JsonException)
        {
            return Unknown;
        }
    }

    /// <summary>The mark to assume if the file exists but is unreadable. Some writes were unsynced, so this treats them as lost.</summary>
    private static SyncMark Unknown { get; } = new("", HasLost: true);

    private void Note()
    {
        if (_noted is null)
        {
            DurableFile.Delete(path);
        }
        else
        {
            DurableFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(_noted, SyncMarkJson.Default.SyncMark));
        }
    }
}

[System.Text.Json.Serialization.JsonSerializable(typeof(SyncMark))]
internal sealed partial class SyncMarkJson : System.Text.Json.Serialization.JsonSerializerContext;
