using System.Text.RegularExpressions;
using Coterie.Cli.Cql.Editing;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Cql;

/// <summary>Reads the credentials of the shell's LOGIN command.</summary>
internal static partial class LoginCommand
{
    /// <param name="keyboard">Reads the password if the command has none. Null in a script.</param>
    /// <exception cref="FormatException">The argument is invalid, or no password was given.</exception>
    public static async Task<CqlCredentials> ReadAsync(string argument, Keyboard? keyboard, CancellationToken cancellationToken)
    {
        var match = Arguments().Match(argument);
        var password = match.Groups["password"] is { Success: true } given ? ShellCommand.Unquote(given.Value)
            : match.Success && keyboard is not null ? await AskAsync(keyboard, cancellationToken)
            : throw new FormatException("LOGIN takes a name and a password in single quotes");
        return new CqlCredentials(ShellCommand.Unquote(match.Groups["user"].Value), password);
    }

    private static async Task<string> AskAsync(Keyboard keyboard, CancellationToken cancellationToken)
    {
        Console.Out.Write("Password: ");
        var typed = "";
        while (await keyboard.ReadAsync(cancellationToken) is { Action: not (KeyAction.Enter or KeyAction.EndOfInput) } key)
        {
            typed = key.Action == KeyAction.Backspace ? typed[..Math.Max(0, typed.Length - 1)] : typed + key.Text;
        }

        Console.Out.WriteLine();
        return typed;
    }

    [GeneratedRegex("""\A(?<user>[^\s'"]+|('[^']*')+|("[^"]*")+)(\s+(?<password>('[^']*')+))?\z""")]
    private static partial Regex Arguments();
}
