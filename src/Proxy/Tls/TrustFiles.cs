using HaActors.Net.Files;
using HaActors.Net.Native.Tls;

namespace HaActors.Proxy.Tls;

/// <summary>Loads CAs and revocation lists into an OpenSSL context. Each method returns null on success, otherwise the reason.</summary>
internal static class TrustFiles
{
    /// <param name="file">Null for the system's CAs.</param>
    public static string? LoadCas(nint context, string? file, bool sendCaNames) =>
        file is null ? OpenSsl.UseSystemCas(context) : Load(file, pem => OpenSsl.UseTrustedCas(context, pem, sendCaNames));

    public static string? LoadRevocationLists(nint context, string file) => Load(file, pem => OpenSsl.UseRevocationLists(context, pem));

    private static string? Load(string file, Func<string, string?> use)
    {
        try
        {
            return use(PemText.Read(file, InputFile.MaxBytes));
        }
        catch (InputFileException error)
        {
            return error.Reason;
        }
    }
}
