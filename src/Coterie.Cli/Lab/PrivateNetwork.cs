using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Coterie.Cli.Lab;

/// <summary>
/// A network namespace private to this process and its children. In it, nodes can be partitioned without a firewall and without affecting
/// other traffic. It needs no cleanup, since it disappears with its last process, however that exits. Requires root or unprivileged user
/// namespaces.
/// </summary>
/// <remarks>
/// A multithreaded process cannot change namespace, so this process execs <c>unshare</c>, which execs this command again. It stays one
/// process, with the same terminal, signals and exit code. In the namespace, Linux's routing rule for local addresses is moved after the
/// rules that cut nodes off.
/// </remarks>
internal static class PrivateNetwork
{
    /// <summary>The environment variable that marks the re-executed command. It holds the id of the original namespace.</summary>
    private const string Mark = "COTERIE_LAB_NETWORK_BEFORE";

    private const string SetUp = "ip link set lo up && ip rule add pref 100 lookup local && ip rule del pref 0";
    private const int CutPreference = 10;

    private static readonly string[] Tools = ["unshare", "ip", "sh"];

    public static bool IsInside => Environment.GetEnvironmentVariable(Mark) is { Length: > 0 } before && Current() is { } current && current != before;

    /// <summary>Re-executes this command in a new network namespace. Returns only on failure.</summary>
    /// <returns>The error message.</returns>
    public static async Task<string> EnterAsync(IReadOnlyList<string> arguments)
    {
        if (!OperatingSystem.IsLinux())
        {
            return "a partition needs Linux: it uses a network namespace. 'coterie lab all' cuts a node off on any system";
        }

        if (Tools.Where(static tool => Find(tool) is null).ToList() is { Count: > 0 } missing)
        {
            return $"a partition needs the commands {string.Join(" and ", missing)}, which are not installed (Debian and Ubuntu: apt install util-linux iproute2)";
        }

        // Root needs no user namespace. Other users become root in a new one, if the system allows it.
        string[] unshare = Environment.IsPrivilegedProcess ? [Find("unshare")!, "--net"] : [Find("unshare")!, "--user", "--map-root-user", "--net"];
        if (await ErrorOfAsync([.. unshare, "--", Find("sh")!, "-c", SetUp]) is { } problem)
        {
            return $"a partition needs its own network, and the system does not allow one: {problem}; this requires root with CAP_NET_ADMIN and CAP_SYS_ADMIN, or user namespaces";
        }

        string[] command = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
            ? [Environment.ProcessPath!, Assembly.GetEntryAssembly()!.Location, .. arguments]
            : [Environment.ProcessPath!, .. arguments];
        return ReplaceProcess([.. unshare, "--", Find("sh")!, "-c", $"{SetUp} && export {Mark}='{Current()}' && exec \"$@\"", "sh", .. command]);
    }

    /// <summary>Drops all packets between the two addresses, in both directions.</summary>
    /// <exception cref="IOException">A routing rule could not be added.</exception>
    public static async Task CutAsync(IPAddress one, IPAddress other)
    {
        await RuleAsync("add", one, other);
        await RuleAsync("add", other, one);
    }

    /// <exception cref="IOException">A routing rule could not be removed.</exception>
    public static async Task HealAsync(IPAddress one, IPAddress other)
    {
        await RuleAsync("del", one, other);
        await RuleAsync("del", other, one);
    }

    private static async Task RuleAsync(string verb, IPAddress from, IPAddress to)
    {
        if (!IsInside)
        {
            throw new InvalidOperationException("Rules are for a network of one's own");
        }

        if (await ErrorOfAsync([Find("ip")!, "rule", verb, "pref", $"{CutPreference}", "from", from.ToString(), "to", to.ToString(), "blackhole"]) is { } problem)
        {
            throw new IOException($"{from} cannot be cut off from {to}: {problem}");
        }
    }

    private static string? Current() => new FileInfo("/proc/self/ns/net").LinkTarget;

    /// <summary>Finds a program in PATH, or in the system directories that may be only in root's PATH.</summary>
    private static string? Find(string tool) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries).Concat(["/usr/sbin", "/sbin", "/usr/bin", "/bin"])
            .Select(directory => Path.Combine(directory, tool)).FirstOrDefault(File.Exists);

    /// <returns>Null if the command succeeded, otherwise its standard error.</returns>
    private static async Task<string?> ErrorOfAsync(string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true, RedirectStandardOutput = true, UseShellExecute = false };
        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? null : error.Trim().ReplaceLineEndings("; ");
    }

    /// <returns>The error message if execv fails. On success it does not return.</returns>
    private static string ReplaceProcess(string[] command)
    {
        return Execute(command[0], [.. command, null]) == 0 ? "" : $"{command[0]} cannot be run: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}";
    }

    [DllImport("libc", EntryPoint = "execv", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Execute([MarshalAs(UnmanagedType.LPUTF8Str)] string file, [MarshalAs(UnmanagedType.LPArray, ArraySubType = UnmanagedType.LPStr)] string?[] arguments);
}
