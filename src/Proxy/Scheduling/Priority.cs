namespace HaActors.Proxy.Scheduling;

/// <summary>The priority that a client gives to a response (RFC 9218 section 4).</summary>
/// <param name="Urgency">0-7; 0 is the most urgent.</param>
/// <param name="IsIncremental">True if the client can use a part of the response, so that it may share the link with others.</param>
internal readonly record struct Priority(byte Urgency, bool IsIncremental)
{
    public const int MaxUrgency = 7;

    /// <summary>The values of the parameters that a header or an update omits.</summary>
    public static Priority Default => new(3, IsIncremental: false);

    /// <summary>For a request without a priority. With the RFC's default, the calls of a gRPC client would wait for each other.</summary>
    public static Priority Unspecified => new(3, IsIncremental: true);

    /// <summary>True for the priorities of the scripts, styles and fonts without which a browser cannot show a page.</summary>
    public bool IsBlocking => !IsIncremental && Urgency < Default.Urgency;
}
