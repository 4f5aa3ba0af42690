using HaActors.Config;
using HaActors.Config.Tls;

namespace HaActors.Host.Preflight;

/// <summary>Finds world-readable files that contain private keys or passwords.</summary>
internal static class ExposedFiles
{
    /// <summary>Returns one message per file.</summary>
    /// <param name="written">The configured values, with their source files.</param>
    public static IEnumerable<string> FindWarnings(HostSettings settings, IReadOnlyCollection<WrittenValue> written)
    {
        var roots = written.Where(value => value.Path == InternalCaReader.RootPath).Select(value => (InternalCaReader.Key, value.Source));
        List<(string Key, string File)> keys = [.. Keys(settings), .. roots];
        foreach (var (key, file) in keys.DistinctBy(each => each.File).Where(each => FilePermissions.IsWorldReadable(each.File)))
            yield return $"{key}: every user on this machine can read the private key in {file}";

        var secrets = from pair in written.Zip(Secrets.Hide(written, onlyKnownSecrets: true))
                      where pair.First.Value != pair.Second.Value
                      group pair.First.Path by FileOf(pair.First.Source) into file
                      where FilePermissions.IsWorldReadable(file.Key)
                      select $"{file.First()}: every user on this machine can read this secret in {file.Key}";
        foreach (var secret in secrets)
            yield return secret;
    }

    /// <summary>Extracts the full file path from FILE:LINE.</summary>
    private static string FileOf(string source) => source.LastIndexOf(':') is > 0 and var colon ? Path.GetFullPath(source[..colon]) : "";

    private static IEnumerable<(string Key, string File)> Keys(HostSettings settings) =>
    [
        .. from frontend in settings.Services.Frontends
           from certificate in frontend.Tls?.Certificates ?? []
           where certificate.IsFromFiles
           select ($"ha.frontends.{frontend.Name}.tls.certificates", certificate.KeyFile),
        .. from backend in settings.Services.Backends
           where backend.Tls?.Certificate is not null
           select ($"ha.backends.{backend.Name}.tls.certificate", backend.Tls!.Certificate!.KeyFile),
        .. settings.Admin.Http?.Certificate is { } pages ? [("ha.admin.http.certificate", pages.KeyFile)] : Array.Empty<(string, string)>(),
        .. settings.Cluster.Tls is { } tls ? [("ha.cluster.tls.key", tls.Key)] : Array.Empty<(string, string)>(),
        .. settings.Cluster.Key is { } shared ? [("ha.cluster.key", shared.File)] : Array.Empty<(string, string)>(),
    ];
}
