namespace HaActors.Net.Model;

/// <summary>An entry of a site's <c>log-fields</c>.</summary>
/// <param name="Name">Up to <see cref="MaxNameLength"/> characters that need no escaping.</param>
/// <param name="Template">A text with request values.</param>
public sealed record LogFieldSettings(string Name, string Template)
{
    public const int MaxCount = 8;

    public const int MaxNameLength = 32;
}
