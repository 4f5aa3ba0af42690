namespace HaActors.Host.Common;

/// <summary>Exit statuses of <c>haactors</c>; scripts and units rely on them.</summary>
internal static class ExitStatus
{
    public const int Success = 0;

    /// <summary>The configuration has errors. Each error is printed as one line on standard error.</summary>
    public const int BadConfiguration = 1;

    /// <summary>The command line is wrong.</summary>
    public const int Usage = 2;

    /// <summary>A valid configuration could not be applied: a port is in use, or an interface or privilege is missing.</summary>
    public const int StartFailed = 3;

    /// <summary>An internal error. The log has the details.</summary>
    public const int Fault = 4;

    /// <summary>The output could not be written, for example to a full disk.</summary>
    public const int OutputFailed = 5;

    /// <summary>The node was removed from its cluster, or is a copy of a running one, so starting it again is pointless.</summary>
    public const int Retired = 6;
}
