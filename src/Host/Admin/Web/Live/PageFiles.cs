using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Serves the live page's files from <c>src/Host/Admin/Web/Page</c>. They are embedded resources with no external dependencies.
/// </summary>
internal static class PageFiles
{
    /// <summary>The prefix of the resource names.</summary>
    private const string Prefix = "HaActors.page.";

    /// <summary>Forbids external resources, inline scripts and framing (clickjacking).</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; frame-ancestors 'none'; "
        + "base-uri 'none'; form-action 'none'";

    private static readonly Dictionary<string, byte[]> Files = typeof(PageFiles).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
        .ToDictionary(name => name[Prefix.Length..], Read);

    /// <summary>The total size of all files, in bytes.</summary>
    public static int Size => Files.Values.Sum(file => file.Length);

    /// <param name="isReady">Whether the node is in service. Monitors read this from the status code of the root page.</param>
    /// <param name="tables">The plain HTML version, served as the root page to clients such as curl that run no scripts.</param>
    public static void MapEndpoints(WebApplication app, Func<bool> isReady, RequestDelegate tables)
    {
        app.MapGet("/", context =>
        {
            context.Response.Headers.Vary = "Accept";
            return context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase)
                ? SendAsync(context, "index.html", isReady() ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable)
                : tables(context);
        });
        foreach (var name in Files.Keys.Where(name => name != "index.html"))
            app.MapGet($"/page/{name}", context => SendAsync(context, name, StatusCodes.Status200OK));
    }

    private static async Task SendAsync(HttpContext context, string name, int status)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = Path.GetExtension(name) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            _ => "text/javascript; charset=utf-8",
        };
        // Make browsers revalidate the files, because they change with each version of the program.
        context.Response.Headers.CacheControl = "no-cache";
        context.Response.Headers.ContentSecurityPolicy = Policy;
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.ContentLength = Files[name].Length;
        await context.Response.Body.WriteAsync(Files[name], context.RequestAborted);
    }

    private static byte[] Read(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)!;
        var file = new byte[stream.Length];
        stream.ReadExactly(file);
        return file;
    }
}
