using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Http;

/// <summary>
/// The CSRF token that every request that can change the cluster needs. Each page has it in a <c>meta</c> element, and returns it in a
/// header, which another site's form cannot send. It is encrypted with a key that lives as long as the process.
/// </summary>
internal sealed class PageToken
{
    public const string Header = "X-Coterie-Token";
    public const string MetaName = "coterie-token";

    private const string Content = "page";

    private readonly IDataProtector _protector;

    public PageToken(IDataProtectionProvider protection)
    {
        _protector = protection.CreateProtector("Coterie.WebConsole.PageToken");
        Value = _protector.Protect(Content);
    }

    /// <summary>The token to embed in a page.</summary>
    public string Value { get; }

    public bool IsIn(HttpRequest request)
    {
        try
        {
            return request.Headers[Header] is [{ Length: > 0 } token] && _protector.Unprotect(token) == Content;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
