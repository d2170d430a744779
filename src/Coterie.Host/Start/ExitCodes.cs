namespace Coterie.Host.Start;

/// <summary>The process exit codes. Those above 63 are from sysexits.h.</summary>
public static class ExitCodes
{
    public const int Success = 0;

    /// <summary>The requested operation failed.</summary>
    public const int Failure = 1;

    /// <summary>EX_USAGE: the command line is invalid.</summary>
    public const int Usage = 64;

    /// <summary>EX_UNAVAILABLE: no node responds.</summary>
    public const int Unavailable = 69;

    /// <summary>EX_SOFTWARE: an invariant is broken or the node is stuck, so it stopped instead of risking wrong results.</summary>
    public const int BrokenInvariant = 70;

    /// <summary>EX_IOERR: the store has failed or is damaged.</summary>
    public const int Storage = 74;

    /// <summary>EX_CONFIG: refused to start; one line was printed for every problem.</summary>
    public const int Configuration = 78;
}
