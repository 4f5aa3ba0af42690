namespace HaActors.Config.Credentials;

/// <summary>The internal root as a revision holds it. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Setting">The value of <c>ha.internal-ca</c> with which the file was read.</param>
/// <param name="Text">The content of the file, including the private key.</param>
internal sealed record RootCopy(string Setting, string Text)
{
    /// <summary>Omits the key.</summary>
    public override string ToString() => nameof(RootCopy);
}
