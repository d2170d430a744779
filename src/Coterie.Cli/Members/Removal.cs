using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>The confirmation prompt and error output of the commands that remove nodes permanently, which may lose data.</summary>
internal static class Removal
{
    /// <returns>Null if the operator confirmed. Otherwise the exit code, after printing the reason.</returns>
    public static async Task<int?> ConfirmAsync(bool isConfirmed, string question, string otherwise = "nothing was removed")
    {
        if (isConfirmed)
        {
            return null;
        }

        if (Console.IsInputRedirected)
        {
            return await RefuseAsync($"{otherwise}: confirm with --yes", ExitCodes.Usage);
        }

        Console.Write($"{question} (yes or no) ");
        return Console.ReadLine()?.Trim() is "yes" or "y" ? null : await RefuseAsync(otherwise, ExitCodes.Failure);
    }

    public static async Task<int> RefuseAsync(string why, int exitCode)
    {
        await Console.Error.WriteLineAsync($"coterie: {why}");
        return exitCode;
    }
}
