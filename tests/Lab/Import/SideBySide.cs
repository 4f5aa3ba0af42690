using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Text.RegularExpressions;
using HaActors.Actors.Traffic.Backends;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Admin.Web;
using HaActors.Import;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Health;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Proxy;

namespace HaActors.Lab.Tests.Import;

/// <summary>
/// Runs one HAProxy configuration in Debian's HAProxy and, after import, in our data plane, with the same servers. The file may use any
/// addresses: each bind port and server address is replaced by a loopback endpoint. /etc/pki/ stands for the folder of
/// <see cref="CaseCertificates"/>.
/// </summary>
internal sealed partial class SideBySide : IAsyncDisposable
{
    /// <summary>Stands for the name of a network namespace that has only a loopback interface.</summary>
    private const string OtherNamespace = "OTHER-NAMESPACE";

    private readonly RealService _haproxy = RealService.Prepare("/usr/sbin/haproxy", "haproxy");
    private readonly Dictionary<string, EchoServer> _servers = [];
    private readonly Dictionary<int, int> _haproxyPorts = [];
    private readonly Dictionary<int, int> _dataPlanePorts = [];
    private readonly DataPlane _plane = new(1);
    private readonly CaseCertificates _certificates = new();
    private readonly string? _namespace;
    private StatusPages? _pages;

    /// <param name="copy">A corrected copy to import instead of the text. It cannot name files.</param>
    /// <param name="pasted">HOCON to append to the import.</param>
    public SideBySide(string text, string? copy = null, string pasted = "")
    {
        var pem = _haproxy.Write("site.pem", File.ReadAllText(_haproxy.CertificateFile) + "\n" + File.ReadAllText(_haproxy.KeyFile));
        text = text.Replace("/etc/haproxy/site.pem", pem).Replace("/etc/haproxy/", _haproxy.Folder + "/");
        text = text.Replace("/etc/pki/", _certificates.Folder + "/");
        foreach (Match server in TlsServer().Matches(text))
        {
            _servers[server.Groups[1].Value] = new EchoServer(server.Groups[1].Value, new SslServerAuthenticationOptions
            {
                ServerCertificateContext = _certificates[server.Groups[2].Value],
                EnabledSslProtocols = server.Groups[3].Success ? Enum.Parse<SslProtocols>(server.Groups[3].Value) : SslProtocols.None,
            });
        }

        foreach (Match file in EmbeddedFile().Matches(text))
        {
            _haproxy.Write(
                file.Groups[1].Value,
                file.Groups[2].Value.Replace("#| ", "")
                    .Replace("#|", "")
                    .ReplaceLineEndings(file.Groups[1].Value.EndsWith(".http", StringComparison.Ordinal) ? "\r\n" : "\n"));
        }

        if (text.Contains(OtherNamespace, StringComparison.Ordinal))
        {
            _namespace = Path.GetFileName(_haproxy.Folder);
            Shell.Run("ip", "netns", "add", _namespace);
            Shell.Run("ip", "-n", _namespace, "link", "set", "lo", "up");
            text = text.Replace(OtherNamespace, _namespace);
        }

        StartHaproxy(RemovedKeyword().Replace(text, "    "));
        Warnings = StartDataPlane(_haproxy.Write("haproxy.cfg", copy ?? text), pasted);
    }

    /// <summary>The warnings of the import, without the file path.</summary>
    public string Warnings { get; }

    public string CertificateFolder => _certificates.Folder;

    /// <summary>Returns the loopback ports that stand for a port of the file.</summary>
    public (int Theirs, int Ours) PortsOf(int port) => (_haproxyPorts[port], _dataPlanePorts[port]);

    /// <summary>Sends the request to both proxies and returns their responses, HAProxy's first.</summary>
    public (string Theirs, string Ours) Send(CaseRequest request)
    {
        var port = _haproxyPorts[request.Url.Port];
        // Rules may put the port in the response, and the import only knows the port written in the file.
        var ours = _dataPlanePorts.TryGetValue(request.Url.Port, out var own) ? own : (int?)null;
        var certificate = request.Certificate is { } name ? _certificates[name] : null;
        return ((request with { IsAbsolute = false }).Send(port, certificate).Replace($"{port}", $"{request.Url.Port}"),
            request.Send(ours, certificate).Replace($"{ours ?? -1}", $"{request.Url.Port}"));
    }

    public async ValueTask DisposeAsync()
    {
        _plane.Dispose();
        if (_pages is not null)
            await _pages.DisposeAsync();
        _haproxy.Dispose();
        if (_namespace is not null)
            Shell.Run("ip", "netns", "del", _namespace);
        foreach (var server in _servers.Values)
            server.Dispose();
        _certificates.Dispose();
    }

    private void StartHaproxy(string text)
    {
        text = Bind().Replace(text, bind =>
        {
            var port = int.Parse(bind.Groups[2].Value);
            if (!_haproxyPorts.TryGetValue(port, out var own))
                _haproxyPorts[port] = own = RealService.FreePort();
            return $"{bind.Groups[1].Value}127.0.0.1:{own}";
        });
        text = Server().Replace(text, server => $"{server.Groups[1].Value}{EndpointOf(server.Groups[2].Value)}");
        var unreachable = UnreachablePort().Matches(text).Select(port => _haproxyPorts[int.Parse(port.Groups[1].Value)]);
        _haproxy.Start([.. _haproxyPorts.Values.Except(unreachable)], "haproxy", "-db", "-f", _haproxy.Write("theirs.cfg", text));
    }

    private IPEndPoint EndpointOf(string address)
    {
        if (!_servers.TryGetValue(address, out var server))
            _servers[address] = server = new EchoServer(address, tls: null);
        return server.Endpoint;
    }

    private string StartDataPlane(string file, string pasted)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        Assert.True(ImportCommand.Run(new(null, [file], null), output, errors));
        output.Write(pasted);
        var written = _haproxy.Write("ha.conf", output + "\nha.node { name = h1, interface = eth0, address = 192.0.2.1 }\n");
        var read = new HaConfigReader(Interfaces.None, "h1").ReadFile(written, revision: 1);
        Assert.True(read.Errors.IsEmpty, string.Join('\n', read.Errors) + "\n" + output);
        var services = read.Settings!.Services;
        _plane.Apply(new([], [], services.Clients));
        foreach (var backend in services.Backends)
        {
            _plane.ReplacePool(PoolBuilder.Build(backend, backend.Servers.Select(server => new ServerCandidate(
                server with { Port = EndpointOf(server.Address).Port },
                HealthState.Up,
                IPAddress.Loopback,
                server.Disabled ? AdminState.Maint : AdminState.Ready,
                server.Weight)), IPAddress.Loopback));
        }

        foreach (var frontend in services.Frontends)
        {
            // A bind on loopback is not reachable by external clients.
            var open = frontend.Binds.Where(bind => !IPAddress.IsLoopback(bind.Address)).Select(bind => bind.Port).Distinct().ToArray();
            foreach (var port in open)
                _dataPlanePorts[port] = RealService.FreePort();
            if (open.Length > 0)
            {
                _plane.OpenFrontend(
                    frontend with { Binds = [.. open.Select(port => new IPEndPoint(IPAddress.Loopback, _dataPlanePorts[port]))] });
            }
        }

        if (read.Settings.Admin.Http is { } pages && !IPAddress.IsLoopback(pages.Endpoint.Address))
        {
            _pages = new StatusPages(pages with { Endpoint = new IPEndPoint(IPAddress.Loopback, 0) }, "h1");
            _dataPlanePorts[pages.Endpoint.Port] = _pages.Address!.Port;
        }

        return errors.ToString().Replace(file + ":", "");
    }

    [GeneratedRegex(@"(?m)^(\s*bind\s+|\s*listen\s+\S+\s+)\S*?:(\d+)")]
    private static partial Regex Bind();

    [GeneratedRegex(@"(?m)^(\s*server\s+\S+\s+)([0-9.]+:\d+)")]
    private static partial Regex Server();

    /// <summary>Matches <c>#tls ADDRESS:PORT CERTIFICATE [VERSION]</c>, which makes a server use TLS.</summary>
    [GeneratedRegex(@"(?m)^#tls (\S+) (\S+)(?: (\S+))?$")]
    private static partial Regex TlsServer();

    /// <summary>Matches <c>#unreachable PORT</c>, which names a bind port that the startup of HAProxy does not wait for.</summary>
    [GeneratedRegex(@"(?m)^#unreachable (\d+)$")]
    private static partial Regex UnreachablePort();

    /// <summary>Matches a line that HAProxy no longer accepts, up to its equivalent in a comment: <c>LINE # now: LINE</c>.</summary>
    [GeneratedRegex("(?m)^.* # now: ")]
    private static partial Regex RemovedKeyword();

    /// <summary>Matches a file embedded in a test case: <c>#file NAME</c> followed by lines that begin with <c>#|</c>.</summary>
    [GeneratedRegex(@"(?m)^#file (\S+)\n((?:#\|.*\n)+)")]
    private static partial Regex EmbeddedFile();
}
