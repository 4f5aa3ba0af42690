using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Warns if the key file of one of the packaged DNS programs is missing. The cluster does not copy that file.</summary>
internal static class MissingDnsKeys
{
    private static readonly string[] Programs = ["/haactors/dns/nsupdate", "/haactors/dns/cloudflare", "/haactors/dns/lexicon"];

    public static IEnumerable<string> FindWarnings(NodeConfiguration settings) =>
        settings.Frontends.SelectMany(frontend => frontend.Tls?.Acme ?? []).Select(acme => acme.DnsProgram)
            .Where(command => command.Length > 1 && Programs.Any(end => command[0].EndsWith(end, StringComparison.Ordinal)))
            .Select(command => command[1]).Distinct().Where(IsMissing)
            .Select(file => $"dns-program: the key file {file} is missing on this machine. Copy it to every node.");

    // File.Exists is also false for a folder that this account may not enter.
    private static bool IsMissing(string file)
    {
        try
        {
            File.GetAttributes(file);
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return e is not UnauthorizedAccessException;
        }
    }
}
