namespace HaActors.Proxy.Log;

/// <summary>The flags of a variable in a log format (HAProxy configuration.txt, section 8.2.6).</summary>
[Flags]
internal enum LogFlags
{
    None = 0,

    /// <summary><c>+Q</c>: the value is enclosed in quotes.</summary>
    Quote = 1,

    /// <summary><c>+E</c>: a backslash or closing bracket in the value is preceded by a backslash (RFC 5424 section 6.3.3).</summary>
    Escape = 2,

    /// <summary><c>+M</c>: an empty value is written as a dash.</summary>
    Mandatory = 4,

    /// <summary><c>+X</c>: addresses, ports, the timestamp and the process ID are hexadecimal.</summary>
    Hex = 8,

    /// <summary>
    /// Set if the log format is a JSON object. Backslashes are then always escaped and brackets never, because <c>\]</c> is not valid JSON.
    /// </summary>
    Json = 16,
}
