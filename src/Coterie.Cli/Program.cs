using Coterie.Cli;
using Coterie.Cli.Terminals;

TerminalOutput.Install();
return await Commands.RunAsync(args, Console.Out, Console.Error);
