using System.Globalization;
using System.Reflection;
using Coterie.Guards.Injected;

/// <summary>
/// Turns a program of the scratch copy into a worker that runs once for each line of its input, so that its code is compiled only once.
/// The runtime calls this class, by its name, before the program's own entry point.
/// </summary>
/// <remarks>
/// A request is the branch to block and the program's arguments. The reply is <see cref="Reply"/>, the exit status and the branches
/// that were chosen. Tabs separate the fields. Other lines of the output are the program's.
/// </remarks>
internal static class StartupHook
{
    public const string Reply = "coterie-guards-reply";

    private const string XunitRunner = "Xunit.Runner.InProc.SystemConsole.ConsoleRunner, xunit.v3.runner.inproc.console";

    public static void Initialize()
    {
        // Processes that a test starts are not workers.
        Environment.SetEnvironmentVariable("DOTNET_STARTUP_HOOKS", null);
        var (input, output) = (Console.In, Console.Out);
        while (input.ReadLine()?.Split('\t') is [var blocked, .. var arguments])
        {
            Switches.Begin(int.Parse(blocked, CultureInfo.InvariantCulture));
            var status = Run(arguments, output);
            output.WriteLine($"\n{Reply}\t{status}\t{string.Join('\t', Switches.End())}".TrimEnd());
        }

        Environment.Exit(0);
    }

    /// <summary>Calls xunit's runner directly, because the entry point of a test project ends the process soon after it returns.</summary>
    private static int Run(string[] arguments, TextWriter output)
    {
        var program = Assembly.GetEntryAssembly()!;
        if (Type.GetType(XunitRunner) is not { } type)
        {
            return (int)program.EntryPoint!.Invoke(null, [arguments])!;
        }

        using var runner = (IDisposable)Activator.CreateInstance(type, arguments, program)!;
        return ((Task<int>)type.GetMethod("EntryPoint")!.Invoke(runner, [TextReader.Null, output])!).GetAwaiter().GetResult();
    }
}
