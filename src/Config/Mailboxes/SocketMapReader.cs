using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>Reads <c>ha.mailboxes.socketmap</c> into a frontend.</summary>
internal static partial class SocketMapReader
{
    private const string DomainRule = "must be a domain without @, such as example.com";

    // Each Postfix process that resolves addresses keeps one connection.
    private const int MaxConnections = 1000;

    private const int MaxErrorsPerFile = 10;

    // Postfix closes an idle connection after 10 s.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    /// <summary>Returns null if it is off.</summary>
    /// <param name="backend">A backend with <c>balance = user</c>.</param>
    public static FrontendSettings? Read(Section section, string backend, NodeConfiguration settings)
    {
        var binds = ReadBinds(section);
        var allowed = NetworkListReader.ReadNetworks(section, "allow");
        var map = new SocketMapSettings(
            [.. ReadDomains(section).Select(domain => domain.ToLowerInvariant()).Distinct().Order(StringComparer.Ordinal)],
            section.GetMatchingText("recipient-delimiter", Delimiters(), "must be punctuation marks other than @, or empty"),
            section.GetInt("lmtp-port", 1, ushort.MaxValue));
        section.RejectUnknownKeys();
        if (section.GetList("listen").IsEmpty && section.GetList("allow").IsEmpty && section.GetList("domains").IsEmpty)
            return null;

        Require(section, "listen", "the address at which Postfix asks, such as \"10.0.0.100:8024\"");
        Require(section, "allow", "the addresses or networks of the Postfix machines, because a lookup shows where a user's mail is");
        Require(section, "domains", "the domains whose mail these servers store. Postfix also looks up senders and outgoing mail");
        if (settings.Frontends.Any(other => other.Name == SocketMapSettings.Frontend))
            section.Reading.Fail(section.Path, null, "has the name of another frontend; rename that one", section.Source);
        var others = allowed.IsEmpty ? null : new HttpCondition.Not(new HttpCondition.Source(allowed));
        return new FrontendSettings(SocketMapSettings.Frontend, binds, backend, MaxConnections, new(IdleTime, IdleTime, IdleTime))
        {
            SocketMap = map,
            ConnectionRules = [new HttpRule(others, new HttpAction.Reject())],
        };
    }

    private static void Require(Section section, string key, string meaning)
    {
        if (section.GetList(key).IsEmpty)
            section.Reading.Fail($"{section.Path}.{key}", null, $"must be given: {meaning}", section.Source);
    }

    private static ImmutableArray<IPEndPoint> ReadBinds(Section section)
    {
        var binds = ImmutableArray.CreateBuilder<IPEndPoint>();
        foreach (var item in section.GetList("listen"))
        {
            if (Endpoints.ParseBinds(item.Text.All(char.IsAsciiDigit) ? $"*:{item.Text}" : item.Text) is [var bind])
                binds.Add(bind);
            else
                section.Reading.Fail(item, "must be a port, \"ADDRESS:PORT\" or \"[IPV6-ADDRESS]:PORT\"");
        }

        return binds.ToImmutable();
    }

    private static List<string> ReadDomains(Section section)
    {
        List<string> domains = [];
        foreach (var item in section.GetList("domains"))
        {
            if (item.Text.StartsWith('/'))
                domains.AddRange(ReadFile(section.Reading, item));
            else if (Names.IsHostName(item.Text))
                domains.Add(item.Text);
            else
                section.Reading.Fail(item, $"{DomainRule}, or the path of a file that lists domains");
        }

        return domains;
    }

    // A table of Postfix has a value after each domain, which counts for nothing there either.
    private static IEnumerable<string> ReadFile(ConfigReadContext reading, ConfigScalar file)
    {
        reading.RecordFile(file.Path, file.Text);
        var lines = (reading.ReadFile(file, name => InputFile.ReadLines(name)) ?? [])
            .ConvertAll(line => line with { Text = line.Text.Split(' ', '\t')[0] });
        foreach (var line in lines.Where(line => !Names.IsHostName(line.Text)).Take(MaxErrorsPerFile))
            reading.Fail(file.Path, line.Text, DomainRule, $"{file.Text}:{line.Number}");
        return lines.Select(line => line.Text);
    }

    [GeneratedRegex(@"^[!-~-[a-zA-Z0-9@]]*\z")]
    private static partial Regex Delimiters();
}
