using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Tls;

/// <summary>
/// Tests TLS settings against this machine's OpenSSL, so that a configuration check finds errors that would prevent startup.
/// </summary>
public static class TlsValidation
{
    public static bool IsSupported(TlsAlgorithms algorithms) =>
        CheckWithContext(context => OpenSsl.UseAlgorithms(context, algorithms)) is null;

    /// <returns>Null if the file holds revocation lists, otherwise OpenSSL's reason.</returns>
    public static string? CheckRevocationLists(string file) =>
        CheckWithContext(context => TrustFiles.LoadRevocationLists(context, file));

    /// <returns>Null if the certificate and its key can be used, otherwise OpenSSL's reason.</returns>
    public static string? CheckCertificate(TlsCertificate certificate) =>
        CheckWithContext(context => OpenSsl.UseCertificate(context, certificate));

    /// <summary>Builds the TLS contexts of all frontends and backends as a starting node does, and returns the errors.</summary>
    public static IEnumerable<string> BuildContexts(NodeConfiguration settings)
    {
        var frontends = settings.Frontends.Where(frontend => frontend.Tls is { Certificates: [_, ..] }).Select(frontend =>
            TryBuild(() => new TlsTerminator(frontend.Name, frontend.Tls!, new TicketKeyRing(), new LiveCertificates())));
        var backends = settings.Backends.Where(backend => backend.Tls is not null).DistinctBy(backend => backend.Tls)
            .Select(backend => TryBuild(() => new TlsConnector(backend.Name, backend.Tls!)));
        return frontends.Concat(backends).OfType<string>();
    }

    private static string? TryBuild(Func<object> build)
    {
        try
        {
            build();
            return null;
        }
        catch (ListenException error)
        {
            return error.Message;
        }
    }

    private static string? CheckWithContext(Func<nint, string?> apply)
    {
        nint context;
        try
        {
            context = OpenSsl.NewContext(server: true);
        }
        catch (DllNotFoundException)
        {
            return "libssl.so.3 is not installed";
        }

        try
        {
            return apply(context);
        }
        finally
        {
            OpenSsl.FreeContext(context);
        }
    }
}
