using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.AspNetCore.Server.Model;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace HaActors.Lab.Tests.Traffic;

/// <summary><see cref="TextService"/> on Kestrel, in this process.</summary>
internal sealed class TextServer : IDisposable
{
    private readonly WebApplication _application;

    /// <param name="issued">The server's certificate, or null for plaintext.</param>
    public TextServer(IssuedCertificate? issued = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            if (issued is not null)
                listen.UseHttps(X509CertificateLoader.LoadPkcs12FromFile(issued.Pkcs12, null));
        }));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(Service);
        builder.Services.AddSingleton<IServiceMethodProvider<TextService>>(Service);
        _application = builder.Build();
        _application.MapGrpcService<TextService>();
        _application.StartAsync().GetAwaiter().GetResult();
    }

    public TextService Service { get; } = new();

    public int Port => new Uri(_application.Urls.Single()).Port;

    public void Dispose() => _application.DisposeAsync().AsTask().GetAwaiter().GetResult();
}
