using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Cli.Lab;

/// <summary>The signals that the lab sends to node processes.</summary>
internal enum NodeSignal
{
    Kill,

    /// <summary>Asks the node to drain. Windows has no such signal for a single process, so there the node is killed.</summary>
    Terminate,
    Continue,
    Stop,
}

internal static class NodeSignals
{
    /// <exception cref="IOException">The process does not exist, or belongs to another user.</exception>
    public static void Send(int process, NodeSignal signal)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                SendOnWindows(process, signal);
            }
            else if (Kill(process, NumberOf(signal)) != 0)
            {
                throw new Win32Exception();
            }
        }
        catch (Exception e) when (e is Win32Exception or ArgumentException or InvalidOperationException)
        {
            throw new IOException($"cannot send signal {signal} to process {process}: {e.Message}", e);
        }
    }

    /// <summary>macOS has BSD's numbers.</summary>
    private static int NumberOf(NodeSignal signal) => signal switch
    {
        NodeSignal.Kill => 9,
        NodeSignal.Terminate => 15,
        NodeSignal.Continue => OperatingSystem.IsLinux() ? 18 : 19,
        NodeSignal.Stop => OperatingSystem.IsLinux() ? 19 : 17,
        _ => throw new UnreachableException(),
    };

    private static void SendOnWindows(int id, NodeSignal signal)
    {
        using var process = Process.GetProcessById(id);
        if (signal is NodeSignal.Kill or NodeSignal.Terminate)
        {
            process.Kill();
            return;
        }

        var status = signal == NodeSignal.Stop ? NtSuspendProcess(process.SafeHandle) : NtResumeProcess(process.SafeHandle);
        if (status < 0)
        {
            throw new Win32Exception($"NTSTATUS 0x{status:X8}");
        }
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int process, int signal);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtSuspendProcess(SafeProcessHandle process);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtResumeProcess(SafeProcessHandle process);
}
