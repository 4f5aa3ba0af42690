namespace HaActors.PbmProtocol.Client;

/// <summary>Exit statuses of the commands that run on a node.</summary>
public static class PbmStatus
{
    public const int Success = 0;

    /// <summary>The command failed. Standard error has the reason.</summary>
    public const int Failed = 1;

    /// <summary>The client or the node rejected the command line. Standard error shows the correct usage.</summary>
    public const int Usage = 2;

    /// <summary>The node is unreachable or does not reply.</summary>
    public const int Unreachable = 3;

    /// <summary>A canary has done worse than the other servers.</summary>
    public const int CanaryFailed = 7;

    /// <summary>A canary has had too little traffic for a verdict.</summary>
    public const int TooLittleTraffic = 8;
}
