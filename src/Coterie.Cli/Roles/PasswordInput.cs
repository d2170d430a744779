using System.Text;

namespace Coterie.Cli.Roles;

/// <summary>A password, from where no list of processes shows it: a file, a pipe, or the keyboard, without an echo.</summary>
internal static class PasswordInput
{
    /// <param name="file">Null: it is asked for.</param>
    /// <param name="isNew">It is asked for twice, since nobody sees what is typed.</param>
    /// <exception cref="IOException">There is none.</exception>
    public static string Read(string? file, bool isNew)
    {
        if (file is not null)
        {
            return File.ReadLines(file).FirstOrDefault() ?? throw new IOException($"{file} is empty");
        }

        if (Console.IsInputRedirected)
        {
            return Console.In.ReadLine() ?? throw new IOException("there is no password: give it with --password-file, or through a pipe");
        }

        var password = Ask("Password: ");
        return !isNew || Ask("Repeat the password: ") == password ? password : throw new IOException("the passwords do not match");
    }

    private static string Ask(string question)
    {
        Console.Error.Write(question);
        var typed = new StringBuilder();
        while (Console.ReadKey(intercept: true) is var key && key.Key != ConsoleKey.Enter)
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                typed.Length = Math.Max(0, typed.Length - 1);
            }
            else if (!char.IsControl(key.KeyChar))
            {
                typed.Append(key.KeyChar);
            }
        }

        Console.Error.WriteLine();
        return typed.ToString();
    }
}
