using System.Text;

namespace Coterie.Cli.Roles;

/// <summary>Reads a password from a file, a pipe or the keyboard (without echo), so that no process listing shows it.</summary>
internal static class PasswordInput
{
    /// <param name="file">The file to read, or null to read standard input.</param>
    /// <param name="isNew">True to prompt twice, since typing errors are invisible.</param>
    /// <exception cref="IOException">No password was given, or the two entries differ.</exception>
    public static string Read(string? file, bool isNew)
    {
        if (file is not null)
        {
            return File.ReadLines(file).FirstOrDefault() ?? throw new IOException($"{file} is empty");
        }

        if (Console.IsInputRedirected)
        {
            return FirstLine() ?? throw new IOException("there is no password: give it with --password-file, or through a pipe");
        }

        var password = Ask("Password: ");
        return !isNew || Ask("Repeat the password: ") == password ? password : throw new IOException("the passwords do not match");
    }

    /// <summary>Reads no further than the line's end, because a script or rows may follow.</summary>
    private static string? FirstLine()
    {
        using var input = Console.OpenStandardInput();
        var line = new List<byte>();
        while (line is not [.., (byte)'\n'] && input.ReadByte() is >= 0 and var next)
        {
            line.Add((byte)next);
        }

        return line.Count == 0 ? null : Console.InputEncoding.GetString([.. line]).TrimEnd('\r', '\n');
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
