using System.Text;
using HaActors.Lab.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace HaActors.Lab.Sites;

/// <summary>The small web servers of a node. Each response identifies the server that sent it.</summary>
internal static class WebServer
{
    private const string ReadyLine = "listening";

    /// <summary>Starts the servers on a host, and returns when they listen. They stop with the lab.</summary>
    /// <param name="program">The path of <c>lab</c>.</param>
    /// <param name="endpoints">Each as ADDRESS:PORT.</param>
    public static void Start(string program, string host, string name, params string[] endpoints)
    {
        var path = Path.Combine(LabNetwork.StateFolder, $"{name}-web.log");
        var log = new StartLog(path);
        using var server = Shell.Start(path, "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), program, "serve", name, .. endpoints]);
        log.Await(server, ReadyLine);
    }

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
        app.Lifetime.ApplicationStarted.Register(() => Console.WriteLine(ReadyLine));
        app.Run();
        return 0;
    }
}
