using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Coterie.Host.Network.Epoll;

/// <summary>Bindings for Linux's epoll(7) and eventfd(2).</summary>
internal static partial class EpollNative
{
    public const uint In = 0x1;
    public const uint Out = 0x4;
    public const uint Error = 0x8;
    public const uint HangUp = 0x10;
    public const uint ReadHangUp = 0x2000;
    public const uint EdgeTriggered = 1u << 31;
    public const int Add = 1;
    public const int CloseOnExec = 0x80000;
    public const int Interrupted = 4;

    /// <summary>The size of an <c>epoll_event</c>: 32 bits of flags, then 64 bits of data. It is packed on x86 only.</summary>
    public static readonly int EventBytes = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 12 : 16;

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Control(SafeFileHandle epoll, int operation, SafeHandle file, ReadOnlySpan<byte> @event);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Wait(SafeFileHandle epoll, Span<byte> events, int count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int CreateEventFile(uint count, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Signal(SafeFileHandle file, ulong count);

    /// <summary>Returns the result of a call, or throws the error that it has set.</summary>
    public static int Checked(int result) => result >= 0 ? result : throw new IOException($"epoll failed: {Marshal.GetLastPInvokeErrorMessage()}");
}
