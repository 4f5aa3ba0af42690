namespace HaActors.Net.Model;

/// <summary>A path with an optional query. It prints without the query, which may hold a token.</summary>
/// <param name="PathAndQuery">Only for the request itself.</param>
public readonly record struct RequestUrl(string PathAndQuery)
{
    public string Path => PathAndQuery.Split('?', 2)[0];

    /// <summary>With its question mark, or empty.</summary>
    public string Query => PathAndQuery[Path.Length..];

    public override string ToString() => Path;
}
