using Coterie.Clients.Cql;

namespace Coterie.Clients;

/// <summary>The base of the client's errors. The derived type says what happened to the request.</summary>
public abstract class CoterieException : Exception
{
    private protected CoterieException(string message, Exception? inner)
        : base(message, inner)
    {
    }

    /// <summary>The server's answer to the last attempt, or null if that was not an error from the server.</summary>
    public CqlErrorException? ServerError => InnerException as CqlErrorException;
}

/// <summary>The cluster could not serve the request, and nothing was applied or will be. It is safe to try again later.</summary>
/// <param name="message">What went wrong.</param>
/// <param name="inner">The error of the last attempt.</param>
public sealed class NotAppliedException(string message, Exception? inner = null) : CoterieException(message, inner);

/// <summary>The write may have been applied, and may still be. Read to find out, or repeat it if that does no harm.</summary>
/// <param name="message">What went wrong.</param>
/// <param name="inner">The error of the last attempt.</param>
public sealed class UnknownOutcomeException(string message, Exception? inner = null) : CoterieException(message, inner);

/// <summary>The request is wrong or not permitted, and nothing was applied. Sending it again does not help.</summary>
/// <param name="message">What is wrong.</param>
/// <param name="inner">The server's error, if it found the mistake.</param>
public sealed class InvalidRequestException(string message, Exception? inner = null) : CoterieException(message, inner);

/// <summary>A value does not fit its column, and the request was not sent; or a value of a result does not fit its .NET type.</summary>
/// <param name="column">The name of the column or bind marker.</param>
/// <param name="message">Why the value does not fit.</param>
/// <param name="inner">The error of the conversion.</param>
public sealed class ConversionException(string column, string message, Exception? inner = null) : CoterieException($"Column {column}: {message}", inner)
{
    /// <summary>The name of the column or bind marker.</summary>
    public string Column { get; } = column;
}
