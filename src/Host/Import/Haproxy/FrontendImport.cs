using System.Collections.Immutable;

namespace HaActors.Host.Import.Haproxy;

/// <summary>
/// Writes a <c>frontend</c>, or that half of a <c>listen</c>. TLS, whom it asks for certificates and accept-proxy are properties of a frontend here
/// and of a bind there: one with binds of several kinds becomes as many, named <c>NAME</c>, <c>NAME-tls</c> and the like.
/// </summary>
internal sealed class FrontendImport(HaproxySection section, HaproxyFile file)
{
    private readonly Remarks _remarks = file.Remarks;

    public void Write(HoconBlock ha)
    {
        var binds = section.Lines.Where(line => line.Keyword == "bind").Select(Bind).OfType<BindImport>().ToList();
        if (section.Head[2].Length > 0 && section.Head[2] != "from" && Bind(section.Head with { Words = ["bind", section.Head[2]] }) is { } inHead)
            binds.Add(inHead);
        if (binds.Count == 0)
        {
            _remarks.Add(section.Head, $"{section.Title}: listens nowhere (bind), so it is left out");
            return;
        }

        var kinds = binds.GroupBy(bind => (bind.Kind, Port: AsksForPort() ? string.Join(',', bind.Endpoints.Select(PortOf).Distinct()) : ""))
            .OrderBy(kind => kind.Key.Kind.IsTls).ThenBy(kind => kind.Key.Kind.ClientCa is not null).ThenBy(kind => kind.Key.Kind.AcceptProxy).ToArray();
        for (var i = 0; i < kinds.Length; i++)
            WriteOne(ha, file.Names.For(section.Name + (i == 0 ? "" : Suffix(kinds[i].Key.Kind, kinds[..i].Select(kind => kind.Key.Kind), i))), [.. kinds[i]], kinds[i].Key.Kind);
        foreach (var line in section.Lines)
        {
            if (line.Keyword == "log")
                file.Global.Log(line);
            else if (HaproxyKeywords.Instead(line) is { } instead)
                _remarks.Add(line, $"{line}: {instead}");
        }
    }

    private BindImport? Bind(Statement line) => BindImport.Read(line, file.Global, file.Sockets, _remarks);

    private static string AddressOf(string endpoint) => endpoint[..endpoint.LastIndexOf(':')].Trim('[', ']');

    private static string PortOf(string endpoint) => endpoint[(endpoint.LastIndexOf(':') + 1)..];

    /// <summary>Whether rules ask for the port that clients came to, which is known of a frontend with one.</summary>
    private bool AsksForPort() =>
        section.Lines.SelectMany(line => line.Words).Any(word => word.Contains("dst_port", StringComparison.Ordinal) || word.Contains("%fp", StringComparison.Ordinal));

    /// <summary>Says what sets a kind of binds apart from those before it.</summary>
    private static string Suffix(BindKind kind, IEnumerable<BindKind> before, int index)
    {
        var suffix = (kind.IsTls && before.Any(other => !other.IsTls) ? "-tls" : "")
            + (kind.ClientCa is not null && before.Any(other => other.ClientCa is null && other.IsTls) ? "-client-ca" : "")
            + (kind.AcceptProxy && before.Any(other => !other.AcceptProxy) ? "-proxy" : "");
        return suffix.Length > 0 && !before.Any(other => Same(other)) ? suffix : $"{suffix}-{index + 1}";

        bool Same(BindKind other) => other.IsTls == kind.IsTls && other.AcceptProxy == kind.AcceptProxy && (other.ClientCa is null) == (kind.ClientCa is null);
    }

    private void WriteOne(HoconBlock ha, string name, ImmutableArray<BindImport> binds, BindKind kind)
    {
        ImmutableArray<string> endpoints = [.. binds.SelectMany(bind => bind.Endpoints).Distinct()];
        // What clients came to is known from the proxy in front, if there is one.
        ImmutableArray<string> ports = kind.AcceptProxy ? [] : [.. endpoints.Select(PortOf).Distinct()];
        ImmutableArray<string> addresses = kind.AcceptProxy ? [] : [.. endpoints.Select(AddressOf).Where(address => address is not ("*" or "::")).Distinct()];
        var hasCertificate = kind is { Auth: { Verify: "required", CaFile: not null }, AuthByName: "" };
        var facts = new FrontendFacts(
            section.Name, section.IsHttp, kind.IsTls, ports, addresses, hasCertificate, file.BackendName, file.Userlists, file.Variables, file.Rates);
        var block = ha.Block("frontends").Block(name, section.Head);
        // The order of keys is that in which they are first set.
        block.List("bind", endpoints);
        block.Set("mode", section.IsHttp ? "http" : "tcp");
        block.Text("backend", "");
        if (section.IsDisabled)
            block.Set("disabled", "true");
        if ((section.Last("maxconn")?[1] ?? file.Global.MaxConnections) is { } maxconn && maxconn != "0")
            block.Set("maxconn", maxconn);
        if (kind.IsTls)
            WriteTls(block.Block("tls"), binds);
        if (kind.AcceptProxy)
            block.Set("accept-proxy", "true");
        if (binds.Any(bind => bind.DeferAccept))
            block.Set("defer-accept", "true");
        LogFormatImport.Write(block, section, _remarks);
        if ((section.Last("option", "clitcpka") ?? section.Last("option", "tcpka")) is { } keepAlive)
            block.Set("tcpka", "true", keepAlive);
        var (closed, backend) = section.IsHttp ? HttpFrontendImport.Write(block, section, facts, file) : WriteTcp(block, facts);
        if (backend is null && section.IsHttp)
            block.Remove(["backend"], null);
        else
            block.Set("backend", backend ?? file.Nobody(ha));
        if ((closed ?? binds.FirstOrDefault(bind => bind.Closed is not null)?.Closed) is not null)
            block.List("bind", endpoints.Select(PortOf).Distinct().Select(port => file.Loopback(port)));
    }

    private (Statement? Closed, string? Backend) WriteTcp(HoconBlock block, FrontendFacts facts)
    {
        var rules = new TcpRules(section, facts, file.Backends, _remarks);
        rules.Read();
        TimeoutImport.WriteClient(block, section, _remarks);
        new RuleWriter(block).Write("connection-rules", rules.Rules);
        if (rules.Names.Count > 0)
            block.List("server-names", rules.Names);
        if (section.Last("tcp-request", "inspect-delay") is { } delay && ImportDurations.Read(delay[2], 1) is { } limit)
            block.Set("inspect-timeout", ImportDurations.Write(limit), delay);
        return (rules.Closed, rules.Backend);
    }

    private static void WriteTls(HoconBlock tls, ImmutableArray<BindImport> binds)
    {
        tls.List("certificates", binds.SelectMany(bind => bind.Certificates).Select(certificate => certificate.File).Distinct());
        if (binds.SelectMany(bind => bind.Alpn).Distinct().ToArray() is { Length: > 0 } alpn)
            tls.List("alpn", alpn);
        if (binds.Any(bind => bind.MinVersion is not null))
            tls.Text("min-version", binds.Select(bind => bind.MinVersion).OfType<string>().First());
        // Binds of one kind agree on the rest.
        binds[0].Options.Write(tls);
        CertificateListImport.Write(tls, binds[0].Kind.Auth, binds[0].AuthByName);
    }
}
