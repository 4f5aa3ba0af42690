using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>bind quic4@</c> and <c>quic6@</c>. A node serves HTTP/3 on the UDP ports of a frontend with TLS.</summary>
internal static class QuicBinds
{
    public static bool IsQuic(Statement bind) => bind[1].Split(',').All(address => address.Split('@')[0] is "quic4" or "quic6");

    /// <summary>Consumes the QUIC binds that have the ports of a group of TCP binds. Returns true if all its ports have one.</summary>
    public static bool TryConsume(HaproxySection section, BindGroupKey kind, IEnumerable<string> ports, ImportWarnings warnings)
    {
        var own = ports.ToHashSet();
        var binds = section.Binds.Where(line => IsQuic(line) && own.IsSupersetOf(PortsOf(line))).ToList();
        if (!section.IsHttp || kind is not { IsTls: true, AcceptProxy: false } || !own.SetEquals(binds.SelectMany(PortsOf)))
            return false;
        var tcp = section.Binds.Where(line => !IsQuic(line) && own.Overlaps(PortsOf(line))).ToList();
        binds.ForEach(line => ReportDropped(line.Consume(), tcp, warnings));
        return true;
    }

    private static void ReportDropped(Statement line, List<Statement> tcp, ImportWarnings warnings)
    {
        if (HostsOf(line).Except(tcp.SelectMany(HostsOf)).Any())
            warnings.AddChanged(line, $"bind {line[1]}", "HTTP/3 is served on the addresses of the TCP binds instead.");
        var shared = tcp.SelectMany(bind => bind.Words).ToHashSet();
        for (var start = 2; start < line.Words.Length; start++)
        {
            if (line[start] is "alpn" or "name")
                start++;
            else if (!shared.Contains(line[start]))
                start = ReportOption(line, start, shared, warnings);
        }
    }

    /// <summary>Reports the words that no TCP bind has, and returns the index of the last.</summary>
    private static int ReportOption(Statement line, int start, HashSet<string> shared, ImportWarnings warnings)
    {
        var end = start + 1;
        while (end < line.Words.Length && line[end] != "alpn" && !shared.Contains(line[end]))
            end++;
        var first = line[start - 1] is "crt" or "crt-list" or "ca-file" or "crl-file" or "verify" ? start - 1 : start;
        warnings.AddChanged(line, $"bind {line[1]} … {ImportSecrets.Hide(line.Words, first..end)}",
            "not imported: HTTP/3 has the certificates and options of the TCP binds.");
        return end - 1;
    }

    private static IEnumerable<string> HostsOf(Statement bind) => bind[1].Split(',')
        .Select(address => address[(address.IndexOf('@') + 1)..Math.Max(address.LastIndexOf(':'), address.IndexOf('@') + 1)].Trim('[', ']'))
        .Select(host => host is "" or "0.0.0.0" or "::" ? "*" : host);

    private static IEnumerable<string> PortsOf(Statement bind) => bind[1].Split(',').Select(address => address.Split(':')[^1]);
}
