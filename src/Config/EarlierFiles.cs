using HaActors.Config.Syntax;
using HaActors.Net.Model.Tls;

namespace HaActors.Config;

/// <summary>The earlier versions that a starting node uses in place of its own files, because their changes need a command.</summary>
/// <param name="Certificates">See <see cref="ConfigReadContext.CertificatesInUse"/>.</param>
/// <param name="Lists">The copies of emptied lists.</param>
/// <param name="Relocate">Replaces the names of those lists with the paths of their copies.</param>
internal sealed record EarlierFiles(
    IReadOnlyDictionary<string, TlsCertificate> Certificates, IReadOnlyList<CopiedFile> Lists, Func<ConfigObject, ConfigObject> Relocate);
