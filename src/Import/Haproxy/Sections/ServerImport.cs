using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>A <c>server</c> line, with the options of <c>default-server</c> applied before its own (HAProxy manual, section 5.2).</summary>
internal sealed class ServerImport
{
    // The server options of health checks and, below, of agent checks. HAProxy ignores each group unless that kind of check is enabled.
    private static readonly string[] CheckOptions =
    [
        "inter", "fastinter", "downinter", "rise", "fall", "error-limit", "on-error", "observe", "addr", "port", "check-sni", "check-alpn",
        "healthcheck",
    ];

    private static readonly string[] AgentOptions = ["agent-port", "agent-addr", "agent-inter", "agent-send"];

    private static readonly string[] TlsOptions =
        ["verify", "ca-file", "crl-file", "crt", "sni", "alpn", "ciphers", "ciphersuites", "curves", "verifyhost", "ssl-min-ver"];

    private static readonly string[] OptionsWithValue =
    [
        .. CheckOptions, .. AgentOptions, .. TlsOptions, "weight", "maxconn", "cookie", "track", "slowstart", "on-marked-down", "id",
        "resolvers", "init-addr", "init-state", "proto", "namespace", "interface", "guid", "proxy-v2-options", "redir", "on-marked-up",
        "from",
    ];

    private readonly HaproxyFile _file;
    private readonly string _address;
    private readonly Dictionary<string, string> _values = [];
    private readonly HashSet<string> _flags = [];
    private readonly List<(string Option, Statement Line, int Index, int Length)> _occurrences = [];

    /// <param name="name">The imported name.</param>
    /// <param name="defaults">The <c>default-server</c> lines that apply.</param>
    public ServerImport(Statement line, string name, ImmutableArray<Statement> defaults, HaproxyFile file)
    {
        var firstOption = line.Keyword == "server" ? 3 : 4;
        (Line, Name, _address, _file) = (line.Consume(firstOption), name, line[firstOption - 1], file);
        if (file.Global.SkipsServerVerification)
            _values["verify"] = "none";
        if (file.Global.MinServerTls is { } version)
            _values["ssl-min-ver"] = $"TLSv{version}";
        // The option from replaces the defaults. It is not imported, and so prevents the switch.
        foreach (var inherited in HasOption(line, firstOption, "from") ? [] : defaults)
            ReadOptions(inherited, 1);
        ReadOptions(line, firstOption);
        Consume("sni-auto", "check-sni-auto");
        if (!IsChecked)
            Consume([.. CheckOptions, "check-ssl", "check-send-proxy"]);
        if (!Has("agent-check"))
            Consume(AgentOptions);
        if (!Has("ssl") && !(IsChecked && Has("check-ssl")))
            Consume(TlsOptions);
    }

    /// <summary>True for a <c>default-server</c> line with a name, which is a template and no default.</summary>
    public static bool IsNamedDefault(Statement line) => line.Keyword == "default-server" && HasOption(line, 1, "name");

    private static bool HasOption(Statement line, int start, string option)
    {
        for (var i = start; i < line.Words.Length; i += OptionsWithValue.Contains(line[i]) ? 2 : 1)
        {
            if (line[i] == option)
                return true;
        }

        return false;
    }

    private void ReadOptions(Statement line, int start)
    {
        for (var i = start; i < line.Words.Length; i++)
        {
            var word = line[i];
            var negated = word == "enabled" ? "disabled" : word.StartsWith("no-", StringComparison.Ordinal) ? word[3..] : null;
            if (!OptionsWithValue.Contains(word))
            {
                _occurrences.Add((negated ?? word, line, i, 1));
                _flags.Remove(negated ?? $"no-{word}");
                _flags.Add(word);
                _values.Remove(negated ?? "");
            }
            else if (i + 1 < line.Words.Length)
            {
                _occurrences.Add((word, line, i, 2));
                _values[word] = ResolvePath(word, line[++i], line);
            }
        }
    }

    private void Consume(params string[] options)
    {
        foreach (var (_, line, index, length) in _occurrences.Where(each => options.Contains(each.Option)))
            line.Consume(index, length);
    }

    private string ResolvePath(string option, string value, Statement line) => option switch
    {
        "ca-file" or "crl-file" => _file.Global.CaPath(value, line),
        "crt" => _file.Global.CertificatePath(value, line),
        _ => value,
    };

    public string Name { get; }

    public Statement Line { get; }

    /// <summary>The name of the SRV records; null for an ordinary address.</summary>
    public string? SrvName => _address.StartsWith('_') ? _address.Split(':')[0].TrimEnd('.') : null;

    public bool HasHostName => !LocalSockets.IsSocket(_address) && !IPEndPoint.TryParse(_address.Split('@')[^1], out _);

    public TlsOptionImport DefaultTlsOptions => _file.Global.ServerTls;

    /// <summary>Null if it is not known.</summary>
    public Version? HaproxyVersion => _file.Machine.HaproxyVersion;

    /// <summary>True if the server has its own check. A server that tracks another has none.</summary>
    public bool IsChecked => Has("check") && !_values.ContainsKey("track");

    /// <summary>The server's id, or the largest integer if the line has none.</summary>
    public int Id => int.TryParse(GetOption("id"), out var id) ? id : int.MaxValue;

    /// <summary>Consumes a flag and returns whether it is set.</summary>
    public bool Has(string flag)
    {
        Consume(flag);
        return _flags.Contains(flag);
    }

    /// <summary>Consumes an option and returns its value; null if it is not set.</summary>
    public string? GetOption(string option)
    {
        Consume(option);
        return PeekOption(option);
    }

    /// <summary>Returns the value of an option without consuming it.</summary>
    public string? PeekOption(string option) => _values.GetValueOrDefault(option);

    /// <param name="tracked">Resolves the server named by <c>track</c>; returns null if it does not exist.</param>
    /// <param name="clientPort">The default port for a server without one; null if it is not known.</param>
    public void Write(HoconBlock block, Func<string, string?> tracked, string? clientPort)
    {
        block.SetQuoted("address", TranslateAddress(clientPort));
        // server-template PREFIX NUMBER|FIRST-LAST FQDN[:PORT].
        if (Line.Keyword == "server-template"
            && Line[2].Split('-') is [.. var first, var last]
            && int.TryParse(last, out var end)
            && int.TryParse(first is [var from] ? from : "1", out var start))
        {
            block.Set("template", $"{end - start + 1}", Line);
        }

        ResolverImport.ReadHostResolvers(this, _file);
        WriteOptions(block, tracked);
    }

    public void WriteOptions(HoconBlock block, Func<string, string?> tracked)
    {
        foreach (var (option, value) in _values)
        {
            switch (option)
            {
                case var agent when AgentOptions.Contains(agent) && !Has("agent-check"):
                    break;
                case "weight" or "maxconn" or "on-marked-down" or "on-marked-up" or "init-state" or "agent-port":
                    block.Set(option, value);
                    break;
                case "cookie" or "agent-addr" or "agent-send":
                    block.SetQuoted(option, value);
                    break;
                case "track" when tracked(value) is { } server:
                    block.SetQuoted("track", server);
                    break;
                case "slowstart" or "agent-inter" when ImportDurations.TryParse(value, 1) is { } duration:
                    block.Set(option, ImportDurations.Format(duration));
                    break;
                case "proto" when value == "h1":
                    break;

                // This needs no translation: in HaActors, a server whose name does not resolve stays down until the name resolves.
                case "init-addr" when value.Split(',').All(method => method is "last" or "libc" or "none"):
                    break;
                default:
                    continue;
            }

            Consume(option);
        }

        foreach (var flag in new[] { "backup", "disabled" }.Where(Has))
            block.Set(flag, "true");
        foreach (var flag in new[] { "send-proxy", "send-proxy-v2", "send-proxy-v2-ssl", "send-proxy-v2-ssl-cn" }.Where(Has))
            block.Set("send-proxy", flag == "send-proxy" ? "v1" : flag["send-proxy-".Length..]);
    }

    /// <summary>
    /// If the server's port is missing or 0, HAProxy uses the port that the client connected to. A signed port is an offset from that port.
    /// </summary>
    private string TranslateAddress(string? clientPort)
    {
        if (_file.Sockets.GetServerAddress(_address) is { } local)
            return local;
        var text = _address.Split('@') is ["ipv4" or "ipv6" or "tcp" or "tcp4" or "tcp6", var plain] ? plain : _address;
        var colon = text.LastIndexOf(':');
        var (host, port) = colon < 0 || text.EndsWith(']') ? (text, "") : (text[..colon], text[(colon + 1)..]);
        if (IPAddress.TryParse(host.Trim('[', ']'), out var address) && address.AddressFamily == AddressFamily.InterNetworkV6)
            host = $"[{address}]";
        if (host is "" or "*" or "0.0.0.0")
        {
            host = "127.0.0.1";
            _file.Warnings.AddChanged(Line, $"server {Name} {_address}",
                "imported as 127.0.0.1. HAProxy uses the address that the client connected to. Check that the server listens on loopback.");
        }

        // HAProxy 2.6 reads the port with atoi, which stops at a slash.
        if (port.Split('/') is [{ Length: > 0 } number, _, ..])
        {
            _file.Warnings.AddNeedsAction(
                Line, $"server {Name} {_address}", "the path after the port is ignored, as in HAProxy. Remove it.");
            port = number;
        }

        if (port is not ("" or "0") && port[0] is not ('+' or '-'))
            return $"{host}:{port}";
        if (clientPort is not null && int.TryParse(port is "" ? "0" : port, out var offset))
            return $"{host}:{int.Parse(clientPort) + offset}";
        _file.Warnings.AddBlocker(
            Line, $"server {Name} {_address}", "the port depends on the client's port. Write a backend for each port.");
        return host;
    }
}
