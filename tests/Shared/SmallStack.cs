using System.Runtime.ExceptionServices;

namespace Coterie;

/// <summary>Runs code on a stack of 1 MiB, the least that a node's threads have on any system. An overflow ends the test process.</summary>
internal static class SmallStack
{
    public static void Run(Action action)
    {
        ExceptionDispatchInfo? failure = null;
#pragma warning disable RS0030 // The size of a stack needs a thread of its own.
        var thread = new Thread(
            () =>
            {
                try
                {
                    action();
                }
                catch (Exception e)
                {
                    failure = ExceptionDispatchInfo.Capture(e);
                }
            },
            maxStackSize: 1024 * 1024);
        thread.Start();
        thread.Join();
#pragma warning restore RS0030
        failure?.Throw();
    }
}
