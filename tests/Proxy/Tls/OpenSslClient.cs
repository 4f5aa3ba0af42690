using System.Diagnostics;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>Runs <c>openssl s_client</c>, for options that .NET's TLS client does not support.</summary>
internal static class OpenSslClient
{
    public static Process Connect(ProxyFixture plane, string options)
    {
        Needs.OpenSsl();
        var client = Process.Start(new ProcessStartInfo("openssl", $"s_client -connect {plane.Endpoint} {options}")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        client.ErrorDataReceived += (_, _) => { };
        client.BeginErrorReadLine();
        return client;
    }
}
