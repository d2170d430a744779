using System.Globalization;

namespace Coterie.Clients.Cql;

/// <summary>The server answered with an ERROR message (native protocol v4 §9).</summary>
public sealed class CqlErrorException(int code, string message) : Exception(message)
{
    /// <summary>The message violated the protocol.</summary>
    public const int Protocol = 0x000A;

    /// <summary>The user name or password is wrong.</summary>
    public const int BadCredentials = 0x0100;

    /// <summary>The statement has a syntax error.</summary>
    public const int Syntax = 0x2000;

    /// <summary>The statement is well formed, but cannot be executed.</summary>
    public const int Invalid = 0x2200;

    /// <summary>The keyspace or table exists.</summary>
    public const int AlreadyExists = 0x2400;

    /// <summary>The node does not know the prepared statement.</summary>
    public const int Unprepared = 0x2500;

    /// <summary>The protocol's error code.</summary>
    public int Code { get; } = code;

    /// <summary>The protocol's name for the error code.</summary>
    public string CodeName => Code switch
    {
        0x0000 => "ServerError",
        Protocol => "ProtocolError",
        BadCredentials => "BadCredentials",
        0x1000 => "Unavailable",
        0x1001 => "Overloaded",
        0x1002 => "IsBootstrapping",
        0x1003 => "TruncateError",
        0x1100 => "WriteTimeout",
        0x1200 => "ReadTimeout",
        0x1300 => "ReadFailure",
        0x1400 => "FunctionFailure",
        0x1500 => "WriteFailure",
        Syntax => "SyntaxError",
        0x2100 => "Unauthorized",
        Invalid => "Invalid",
        0x2300 => "ConfigError",
        AlreadyExists => "AlreadyExists",
        Unprepared => "Unprepared",
        _ => string.Create(CultureInfo.InvariantCulture, $"Error 0x{Code:X4}"),
    };
}
