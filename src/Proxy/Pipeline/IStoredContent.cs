namespace HaActors.Proxy.Pipeline;

/// <summary>A file or a cached body. Many responses send the same bytes, so a compressed copy of them can be kept.</summary>
internal interface IStoredContent
{
    long Length { get; }
}
