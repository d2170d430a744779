using System.Diagnostics;
using System.Globalization;

namespace Coterie.Cli.Dev;

/// <summary>
/// Finds, by their pid files, the nodes of a development cluster that were started manually with <c>coterie start</c> after their process
/// died. They still belong to the cluster.
/// </summary>
internal static class HandStarted
{
    /// <summary>The margin for comparing a process's start time, which comes from a coarse clock, with the time of its pid file.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    /// <summary>Returns the id of the process that runs on the node's data directory, or null if there is none.</summary>
    public static int? ProcessOf(DevNode node)
    {
        try
        {
            if (!File.Exists(node.PidPath) || !int.TryParse(File.ReadAllText(node.PidPath), NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out var id))
            {
                return null;
            }

            // A killed node leaves its pid file behind, and the pid may have been reused. So reject a process that started after the file
            // was written, or that is a different program (possible if the directory is a copy).
            using var process = Process.GetProcessById(id);
            using var own = Process.GetCurrentProcess();
            return !process.HasExited && process.ProcessName == own.ProcessName && process.StartTime.ToUniversalTime() <= File.GetLastWriteTimeUtc(node.PidPath) + Tolerance
                ? id
                : null;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or IOException or UnauthorizedAccessException or System.ComponentModel.Win32Exception)
        {
            // The process has just exited, or belongs to another user.
            return null;
        }
    }

    public static async Task WaitForExitAsync(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            await process.WaitForExitAsync();
        }
        catch (ArgumentException)
        {
            // The process has already exited.
        }
    }
}
