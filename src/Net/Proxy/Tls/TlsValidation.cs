using HaActors.Net.Model.Tls;
using HaActors.Net.Native.Tls;

namespace HaActors.Net.Proxy.Tls;

/// <summary>
/// Tests TLS settings against this machine's OpenSSL, so that a configuration check finds errors that would prevent startup.
/// </summary>
public static class TlsValidation
{
    public static bool IsSupported(TlsAlgorithms algorithms) =>
        CheckWithContext(context => OpenSsl.UseAlgorithms(context, algorithms)) is null;

    /// <returns>Null if the file holds revocation lists, otherwise OpenSSL's reason.</returns>
    public static string? CheckRevocationLists(string file) => CheckWithContext(context => OpenSsl.UseRevocationLists(context, file));

    /// <returns>Null if the certificate and its key can be used, otherwise OpenSSL's reason.</returns>
    public static string? CheckCertificate(TlsCertificate certificate) =>
        CheckWithContext(context => OpenSsl.UseCertificate(context, certificate));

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
