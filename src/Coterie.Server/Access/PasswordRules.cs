using System.Globalization;
using System.Text;

namespace Coterie.Server.Access;

/// <summary>Validates new passwords.</summary>
public static class PasswordRules
{
    /// <summary>bcrypt ignores anything beyond this length.</summary>
    private const int BytesMax = 72;

    /// <summary>Returns why the password is not acceptable, or null if it is.</summary>
    public static string? Problem(string password) => Encoding.UTF8.GetByteCount(password) is var length and (0 or > BytesMax)
        ? string.Create(CultureInfo.InvariantCulture, $"A password of {length} bytes: the length must be from 1 to {BytesMax}")
        : null;
}
