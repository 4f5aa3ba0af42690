using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace HaActors.Lab.Sites;

/// <summary>The small web servers of a node. Each response identifies the server that sent it.</summary>
internal static class WebServer
{
    public static int Run(string host, string[] endpoints)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        // Extend the header timeout, because tests hold connections open in the middle of a request.
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromMinutes(10));
        builder.WebHost.UseUrls(endpoints.Select(endpoint => $"http://{endpoint}").ToArray());
        var app = builder.Build();
        app.Run(context =>
        {
            var page = Encoding.ASCII.GetBytes($"{host}:{context.Connection.LocalPort}\n");
            context.Response.ContentLength = page.Length;
            return context.Response.Body.WriteAsync(page).AsTask();
        });
        app.Run();
        return 0;
    }
}
