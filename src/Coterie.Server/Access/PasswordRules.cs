using System.Globalization;
using System.Text;

namespace Coterie.Server.Access;

/// <summary>What may be a password.</summary>
public static class PasswordRules
{
    /// <summary>bcrypt looks at no more.</summary>
    private const int BytesMax = 72;

    /// <summary>Null: nothing is wrong with it.</summary>
    public static string? Problem(string password) => Encoding.UTF8.GetByteCount(password) is var length and (0 or > BytesMax)
        ? string.Create(CultureInfo.InvariantCulture, $"A password of {length} bytes: the length must be from 1 to {BytesMax}")
        : null;
}
