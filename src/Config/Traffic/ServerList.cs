using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's <c>servers</c>: a block of named servers, or a list of addresses.</summary>
internal static class ServerList
{
    public static IEnumerable<KeyValuePair<string, ConfigObject>> Read(Section backend)
    {
        if (backend.Find("servers") is null or ConfigObject)
            return backend.GetEntries(ConfigSchema.Servers);

        // Names come from addresses, not positions, so that a drained server keeps its state when the list changes.
        var servers = new OrderedDictionary<string, ConfigObject>();
        foreach (var item in backend.GetList("servers"))
        {
            var words = SplitOptions(item.Text);
            var address = item with { Text = WithoutScheme(words[0]) };
            // The default cookie is the name, which would show the address to clients.
            var server = new BlockBuilder(item).Set("address", address).Set("cookie", Names.ShortHash(address.Text));
            foreach (var option in words.Skip(1).Where(word => word.Length > 0))
            {
                if (option.Split('=') is ["weight", var weight])
                    server.Set("weight", weight);
                else if (option == "backup")
                    server.Set("backup", "on");
                else
                    backend.Reading.Fail(item, "must be \"HOST:PORT\", optionally followed by weight=NUMBER and backup");
            }

            if (address.Text.StartsWith("https://", StringComparison.Ordinal))
                backend.Reading.Fail(item, "must be \"HOST:PORT\"; for HTTPS, set tls.enabled = on. A URL in a site has no path");
            else if (!servers.TryAdd(Names.ToEntryName(address.Text), server.Build()))
                backend.Reading.Fail(item, "has the same name as an earlier server; list each address once");
        }

        return servers;
    }

    // The path of a Unix socket may have spaces.
    private static string[] SplitOptions(string text)
    {
        var words = text.Split(' ');
        var length = Array.FindIndex(words, word => word == "backup" || word.StartsWith("weight=", StringComparison.Ordinal));
        return length <= 0 ? [text] : [string.Join(' ', words[..length]), .. words[length..]];
    }

    private static string WithoutScheme(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url) && url is { Scheme: "http", PathAndQuery: "/", UserInfo: "", Fragment: "" }
            ? $"{url.Host}:{url.Port}"
            : address;
}
