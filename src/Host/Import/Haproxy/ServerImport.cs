using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Host.Import.Haproxy;

/// <summary>A <c>server</c> line with the words of <c>default-server</c> before its own (configuration manual, section 5.2).</summary>
internal sealed class ServerImport
{
    // Words with a value that are a key of the server's check here.
    private static readonly string[] CheckWords = ["inter", "fastinter", "downinter", "rise", "fall", "error-limit", "on-error", "observe"];

    private static readonly string[] Valued =
    [
        .. CheckWords, "weight", "maxconn", "cookie", "track", "slowstart", "on-marked-down", "agent-port", "agent-addr", "agent-inter", "agent-send", "id", "minconn", "maxqueue", "source",
        "addr", "port", "resolvers", "resolve-prefer", "resolve-net", "resolve-opts", "init-addr", "verify", "ca-file", "crt", "sni", "alpn", "ciphers", "ciphersuites", "curves", "sigalgs", "check-sni", "check-alpn",
        "verifyhost", "namespace", "pool-max-conn", "pool-purge-delay", "max-reuse", "pool-low-conn", "on-marked-up", "check-proto", "redir", "interface", "proto", "ssl-min-ver", "ssl-max-ver",
        "crl-file", "tcp-ut", "log-bufsize", "log-proto", "shard", "ws", "socks4", "proxy-v2-options", "set-proxy-v2-tlv-fmt", "init-state", "npn", "guid", "hash-key", "renegotiate",
    ];

    // What has to be said of words that have no counterpart; nothing is missed without the others.
    private static readonly Dictionary<string, string> Instead = new()
    {
        ["redir"] = "clients are not sent to the server; a rule can do it: redirect prefix URL",
        ["source"] = "connections go out from the address that the system's routes name; set it there, by src of ip route",
        ["interface"] = "connections go out as the system's routes have it; set it there",
        ["socks4"] = "servers are reached directly, not through another proxy",
        ["namespace"] = "servers are reached from the namespace that haactors runs in",
        ["non-stick"] = "it sticks like the others; give it a backend of its own",
    };

    private readonly HaproxyFile _file;
    private readonly string _address;
    private readonly Dictionary<string, string> _values = [];
    private readonly HashSet<string> _flags = [];

    /// <param name="name">Here.</param>
    /// <param name="words">Behind the address.</param>
    public ServerImport(Statement line, string name, string address, ImmutableArray<string> words, HaproxyFile file)
    {
        (Line, Name, _address, _file) = (line, name, address, file);
        if (file.Global.TrustsServers)
            _values["verify"] = "none";
        for (var i = 0; i < words.Length; i++)
        {
            if (Valued.Contains(words[i]) && i + 1 < words.Length)
                _values[words[i]] = Whole(words[i], words[++i]);
            else if (words[i] is "no-check" or "no-ssl" or "no-backup" or "no-send-proxy" or "no-send-proxy-v2" or "no-agent-check" or "enabled")
                _flags.Remove(words[i] == "enabled" ? "disabled" : words[i][3..]);
            else
                _flags.Add(words[i]);
        }
    }

    private string Whole(string word, string value) =>
        word is "ca-file" or "crl-file" ? _file.Global.Authority(value) : word == "crt" ? _file.Global.Certificate(value) : value;

    public string Name { get; }

    public Statement Line { get; }

    public TlsOptionImport DefaultTlsOptions => _file.Global.ServerTls;

    /// <summary>Its check; one that follows another has none of its own.</summary>
    public bool IsChecked => Has("check") && !_values.ContainsKey("track");

    /// <summary>The last number there is where the line has none.</summary>
    public int Id => int.TryParse(Word("id"), out var id) ? id : int.MaxValue;

    public bool Has(string flag) => _flags.Contains(flag);

    /// <summary>The value of a word; null if the line does not have it.</summary>
    public string? Word(string word) => _values.GetValueOrDefault(word);

    /// <summary>Gives it a limit of sessions if it has none.</summary>
    public void LimitBy(string number) => _values["maxconn"] = Word("maxconn") is { } own && own != "0" ? own : number;

    /// <param name="tracked">Finds the server behind <c>track</c>; null if it is not there.</param>
    /// <param name="clientPort">The port of a server whose line names none; null if that is not known.</param>
    public void Write(HoconBlock block, Func<string, string?> tracked, string? clientPort)
    {
        block.Text("address", Address(clientPort));
        // server-template PREFIX NUMBER|FIRST-LAST FQDN[:PORT].
        if (Line.Keyword == "server-template" && Line[2].Split('-') is [.. var first, var last] && int.TryParse(last, out var end) && int.TryParse(first is [var from] ? from : "1", out var start))
            block.Set("template", $"{end - start + 1}", Line);
        foreach (var (word, value) in _values)
        {
            switch (word)
            {
                case "weight" or "maxconn" or "on-marked-down" or "init-state" or "agent-port":
                    block.Set(word, value);
                    break;
                case "cookie" or "agent-addr" or "agent-send":
                    block.Text(word, value);
                    break;
                case "track" when tracked(value) is { } server:
                    block.Text("track", server);
                    break;
                case "slowstart" or "agent-inter" when ImportDurations.Read(value, 1) is { } duration:
                    block.Set(word, ImportDurations.Write(duration));
                    break;
                case "proto" when value is "h1" or "h2":
                    // The backend has it.
                    break;
                default:
                    Missed(word, value);
                    break;
            }
        }

        foreach (var flag in _flags)
            Flag(block, flag);
    }

    private void Missed(string word, string value)
    {
        if (Instead.TryGetValue(word, out var instead))
            _file.Remarks.Add(Line, $"server {Name} … {word} {value}".TrimEnd() + $": {instead}");
    }

    private void Flag(HoconBlock block, string flag)
    {
        switch (flag)
        {
            case "backup" or "disabled":
                block.Set(flag, "true");
                break;
            case "send-proxy":
                block.Set("send-proxy", "v1");
                break;
            case "send-proxy-v2" or "send-proxy-v2-ssl" or "send-proxy-v2-ssl-cn":
                block.Set("send-proxy", flag["send-proxy-".Length..]);
                break;
            default:
                Missed(flag, "");
                break;
        }
    }

    /// <summary>HAProxy connects to the port that the client came to where a server has none, or 0, and that many ports above it where it has a sign.</summary>
    private string Address(string? clientPort)
    {
        if (_file.Sockets.Address(_address) is { } local)
            return local;
        var text = _address.Split('@')[^1];
        var colon = text.LastIndexOf(':');
        var (host, port) = colon < 0 || text.EndsWith(']') ? (text, "") : (text[..colon], text[(colon + 1)..]);
        if (IPAddress.TryParse(host.Trim('[', ']'), out var address) && address.AddressFamily == AddressFamily.InterNetworkV6)
            host = $"[{address}]";
        if (port is not ("" or "0") && port[0] is not ('+' or '-'))
            return $"{host}:{port}";
        if (clientPort is not null && int.TryParse(port is "" ? "0" : port, out var offset))
            return $"{host}:{int.Parse(clientPort) + offset}";
        _file.Remarks.Add(Line, $"server {Name} {_address}: connects to the port that each client came to; write its port, and a backend for each");
        return host;
    }
}
