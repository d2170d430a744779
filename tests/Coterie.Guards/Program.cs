using System.Runtime.InteropServices;
using Coterie.Guards;

// ./coterie-guards starts this program in the repository's root.
using var stopping = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
try
{
    var options = GuardOptions.Parse(args);
    var copy = new ScratchCopy();
    return options.Mutates
        ? await new MutateCommand(options, copy, stopping.Token).RunAsync()
        : await new ReachCommand(options, copy, stopping.Token).RunAsync();
}
catch (GuardsException problem)
{
    Console.Error.WriteLine(problem.Message);
    return 2;
}
catch (OperationCanceledException)
{
    return 130;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stopping.Cancel();
}
