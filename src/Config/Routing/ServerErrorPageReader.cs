using System.Collections.Immutable;
using System.Text;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>Reads <c>server-error-pages</c> and <c>server-error-pages-for</c>.</summary>
internal static class ServerErrorPageReader
{
    public const string PagesKey = "server-error-pages", ClientsKey = "server-error-pages-for";

    private static readonly Dictionary<string, Clients> Choices =
        new() { ["html"] = Clients.Html, ["all"] = Clients.All, ["none"] = Clients.None };

    private enum Clients
    {
        Html,
        All,
        None,
    }

    public static HttpPoolSettings Read(Section backend, HttpPoolSettings settings)
    {
        var clients = backend.GetChoice(ClientsKey, Choices);
        var pages = new List<ServerErrorPage>();
        foreach (var (key, value) in backend.GetBlock(PagesKey)?.Fields ?? [])
        {
            if (ErrorPages.ParseRange(key) is not var (first, last))
            {
                backend.Reading.Fail(value.Path, key, "the key must be a status of 400-599, or a range such as 500-599", value.Source);
            }
            else if (value is not ConfigScalar file)
            {
                backend.Reading.Fail(value, "must be the path of an HTML file");
            }
            else
            {
                pages.Add(new ServerErrorPage(first, last, file.Text.Length == 0 ? [] : Load(file, backend.Reading)));
            }
        }

        return settings with
        {
            ServerErrorPages = clients == Clients.None || pages.Count == 0 ? [] : [.. pages.OrderBy(page => page.Last - page.First)],
            ReplacesErrorsForAll = clients == Clients.All,
        };
    }

    private static ImmutableArray<byte> Load(ConfigScalar file, ConfigReadContext reading)
    {
        var text = ErrorPages.ReadHtml(reading, file, PagesKey, "the server's own page");
        if (text.Contains("%[unique-id]", StringComparison.Ordinal))
            reading.Warnings.Add($"{file.Path}: %[unique-id] is sent as text, because only error-files replace it ({file.Source})");
        return [.. Encoding.UTF8.GetBytes(text)];
    }
}
