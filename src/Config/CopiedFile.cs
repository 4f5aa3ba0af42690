namespace HaActors.Config;

/// <summary>A file that a configuration from <c>config apply</c> refers to, and the stored copy that this node uses in its place.</summary>
internal sealed record CopiedFile(string Original, string Copy);
