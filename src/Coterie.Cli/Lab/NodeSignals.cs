using System.Runtime.InteropServices;

namespace Coterie.Cli.Lab;

/// <summary>The Linux signals that the lab sends to node processes.</summary>
internal enum NodeSignal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

internal static class NodeSignals
{
    /// <exception cref="IOException">The process does not exist, or belongs to another user.</exception>
    public static void Send(int process, NodeSignal signal)
    {
        if (Kill(process, (int)signal) != 0)
        {
            throw new IOException($"cannot send signal {signal} to process {process}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
        }
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);
}
