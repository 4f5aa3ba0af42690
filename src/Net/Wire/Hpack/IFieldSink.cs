namespace HaActors.Net.Wire.Hpack;

/// <summary>Receives the fields of a header block, in order.</summary>
public interface IFieldSink
{
    /// <summary>Receives one field. Both spans are valid only during the call.</summary>
    /// <returns>False if the header list is too long. The rest of the block is then decoded only to keep the table in sync.</returns>
    bool TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);
}
