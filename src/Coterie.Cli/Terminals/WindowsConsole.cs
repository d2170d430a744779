using System.Runtime.InteropServices;
using System.Text;

namespace Coterie.Cli.Terminals;

/// <summary>Makes output on Windows behave as on other systems.</summary>
internal static class WindowsConsole
{
    private const int StandardOutput = -11;
    private const uint VirtualTerminalProcessing = 4;

    /// <summary>Switches the console's output to Unicode, because its code page lacks most characters. Files and pipes get UTF-8.</summary>
    public static void UseUnicode()
    {
        // Use UTF-16. Unlike UTF-8, it does not change the code page for later programs in the same window.
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected)
        {
            Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        }

        if (Console.IsErrorRedirected)
        {
            Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });
        }
    }

    public static bool TryEnableEscapeSequences()
    {
        var screen = GetStdHandle(StandardOutput);
        return GetConsoleMode(screen, out var mode) && SetConsoleMode(screen, mode | VirtualTerminalProcessing);
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint GetStdHandle(int which);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern bool GetConsoleMode(nint console, out uint mode);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern bool SetConsoleMode(nint console, uint mode);
}
