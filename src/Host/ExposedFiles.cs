using HaActors.Host.Config;

namespace HaActors.Host;

/// <summary>Finds files with private keys or passwords that every account of this machine can read.</summary>
internal static class ExposedFiles
{
    /// <summary>One sentence each.</summary>
    /// <param name="written">The values of the configuration, with the files that they stand in.</param>
    public static IEnumerable<string> Notes(HostSettings settings, IReadOnlyCollection<WrittenValue> written)
    {
        foreach (var (key, file) in Keys(settings).DistinctBy(each => each.File).Where(each => FileRights.IsOpenToRead(each.File)))
            yield return $"{key}: every account of this machine can read the private key in {file}";

        var secrets = from pair in written.Zip(Secrets.Hide(written, onlyKnownSecrets: true))
                      where pair.First.Value != pair.Second.Value
                      group pair.First.Path by FileOf(pair.First.Source) into file
                      where FileRights.IsOpenToRead(file.Key)
                      select $"{file.First()}: every account of this machine can read it in {file.Key}";
        foreach (var secret in secrets)
            yield return secret;
    }

    /// <summary>Of FILE:LINE.</summary>
    private static string FileOf(string source) => source.LastIndexOf(':') is > 0 and var colon ? Path.GetFullPath(source[..colon]) : "";

    private static IEnumerable<(string Key, string File)> Keys(HostSettings settings) =>
    [
        .. from frontend in settings.Services.Frontends
           from certificate in frontend.Tls?.Certificates ?? []
           select ($"ha.frontends.{frontend.Name}.tls.certificates", certificate.KeyFile),
        .. from backend in settings.Services.Backends
           where backend.Tls?.Certificate is not null
           select ($"ha.backends.{backend.Name}.tls.certificate", backend.Tls!.Certificate!.KeyFile),
        .. settings.Admin.Http?.Certificate is { } pages ? [("ha.admin.http.certificate", pages.KeyFile)] : Array.Empty<(string, string)>(),
        .. settings.Cluster.Tls is { } tls ? [("ha.cluster.tls.key", tls.Key)] : Array.Empty<(string, string)>(),
        .. settings.Cluster.Key is { } shared ? [("ha.cluster.key", shared.File)] : Array.Empty<(string, string)>(),
    ];
}
