using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>Nodes are removed for good, and what only they may have is given up: what an operator is asked before that, and told if nothing comes of it.</summary>
internal static class Removal
{
    /// <returns>Null: it is meant. Else the exit code, and why has been said.</returns>
    public static async Task<int?> ConfirmAsync(bool isConfirmed, string question)
    {
        if (isConfirmed)
        {
            return null;
        }

        if (Console.IsInputRedirected)
        {
            return await RefuseAsync("nothing was removed: confirm with --yes", ExitCodes.Usage);
        }

        Console.Write($"{question} (yes or no) ");
        return Console.ReadLine()?.Trim() is "yes" or "y" ? null : await RefuseAsync("nothing was removed", ExitCodes.Failure);
    }

    public static async Task<int> RefuseAsync(string why, int exitCode)
    {
        await Console.Error.WriteLineAsync($"coterie: {why}");
        return exitCode;
    }
}
