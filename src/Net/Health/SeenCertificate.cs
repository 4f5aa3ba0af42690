namespace HaActors.Net.Health;

/// <summary>The certificate that a server has presented to a check.</summary>
/// <param name="NotAfter">UTC.</param>
/// <param name="IsExpiring">True if it expires within the check's <c>expiry-warning</c>, or has expired, unless that key is 0s.</param>
/// <param name="IsVerified">True if the check fails for an invalid certificate.</param>
/// <param name="HasSni">False if the check has named no host, so that the server may have chosen its default certificate.</param>
public sealed record SeenCertificate(DateTime NotAfter, bool IsExpiring, bool IsVerified, bool HasSni);
