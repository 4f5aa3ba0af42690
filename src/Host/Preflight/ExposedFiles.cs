using HaActors.Config;
using HaActors.Config.Syntax;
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
                      where pair.First.Value != pair.Second.Value && !IsResponse(pair.First.Path) && !LacksLogin(pair.First)
                      group pair by FileOf(pair.First.Source) into file
                      where FilePermissions.IsWorldReadable(file.Key)
                      let variables = ReadVariables(file.Key)
                      from pair in file.Where(each => HasWrittenSecret(each.First.Value, each.Second.Value, variables)).Take(1)
                      select $"{pair.First.Path}: every user on this machine can read this secret in {file.Key}";
        foreach (var secret in secrets)
            yield return secret;
    }

    // Unlike the body of a health check, this text is meant for visitors.
    private static bool IsResponse(string path) => path.Split('.') is ["ha", "sites", .., "respond"] or ["ha", .., "respond", "body"];

    // These keys are hidden as a whole, because they can hold a login.
    private static bool LacksLogin(WrittenValue value) =>
        value.Value is "[ ]" or "{ }" || (value.Path == "ha.alerts.smtp" && !value.Value.Contains('@'));

    /// <summary>True if the variables do not account for every secret in a value.</summary>
    /// <param name="shown">The value with its secrets hidden.</param>
    private static bool HasWrittenSecret(string value, string shown, string[] variables)
    {
        var secrets = Array.FindAll(variables, part => IsSecret(part, value, shown));
        var pieces = value.Split(secrets, StringSplitOptions.None);
        if (secrets.Length == 0 || shown.Split(Secrets.Hidden).Length > pieces.Length)
            return true;
        // The text directly before a variable only introduces it, as "token=" and "Authorization: Bearer " do.
        return pieces.SkipLast(1).Select(piece => piece[..(piece.AsSpan().LastIndexOfAny("&@;,") + 1)]).Append(pieces[^1])
            .Any(piece => Secrets.HideInText(piece) != piece);
    }

    // A variable for the user of USER:PASSWORD, or for the server of a webhook, keeps no secret out of the file.
    private static bool IsSecret(string part, string value, string shown) =>
        value.Contains(part, StringComparison.Ordinal) && !shown.Contains(part, StringComparison.Ordinal)
        && !value.Contains($"{part}:", StringComparison.Ordinal) && !value.Contains($"://{part}/", StringComparison.Ordinal)
        && !(part.Contains("://", StringComparison.Ordinal) && value.StartsWith($"{part.TrimEnd('/')}/", StringComparison.Ordinal)
            && value != part);

    /// <summary>Returns the values that a file takes from the environment, and does not contain itself.</summary>
    private static string[] ReadVariables(string file)
    {
        // A pipe has no length, and cannot be read again.
        if (new FileInfo(file) is not { Exists: true, Length: > 0 })
            return [];
        var text = ConfigLoader.Load(file);
        var values = EnvironmentVariables.Find(text).Select(Environment.GetEnvironmentVariable).OfType<string>();
        return [.. values.Where(value => !text.Text.Contains(value, StringComparison.Ordinal))];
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
