namespace HaActors.Net.Wire.Hpack;

/// <summary>How the decoding of a header block ended.</summary>
public enum HpackResult
{
    /// <summary>The sink received all fields.</summary>
    Done,

    /// <summary>The sink rejected further fields. The table is still valid for the next block.</summary>
    Stopped,

    /// <summary>
    /// The block is invalid and the table is unusable. The connection must end with COMPRESSION_ERROR (RFC 9113 section 4.3).
    /// </summary>
    Malformed,
}
