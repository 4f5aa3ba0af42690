using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>Refuses the socketmap of release 0.12, with the lines that replace it.</summary>
internal static class SocketMapRemoval
{
    public const string Key = "socketmap";
    public const string Path = $"ha.mailboxes.{Key}";

    /// <summary>For the status of a node that was restarted with the key.</summary>
    public const string Problem =
        $"{Path} was removed, so Postfix gets no answer and defers all mail; haactors check prints the lines to write";

    public static void Report(Section mailboxes, HostNames hosts)
    {
        if (mailboxes.FindOwn(Key) is not { } value)
            return;

        var block = value as ConfigObject;
        var port = ListTexts("lmtp-port").FirstOrDefault("24");
        var listen = ListTexts("listen").FirstOrDefault("");
        var address = listen.LastIndexOf(':') is > 0 and var colon && listen[0] != '*' ? listen[..colon] : "VIP";
        var servers = hosts.Configured.IsEmpty ? $"to-nodes = {port}" : $"to = {Format(hosts.Configured.Select(FormatServer))}";
        var delimiter = string.Concat(
            ListTexts("recipient-delimiter").Select(text => $"\n  ha.mailboxes.recipient-delimiter = \"{text}\""));
        var rule = "was removed, because Postfix kept its answers and stranded mail. Follow the steps for mail in CHANGELOG.md. "
            + "Once all nodes run 0.13, these lines replace it:"
            + $"\n  ha.services.lmtp {{ protocol = lmtp, balance = user, {(address == "VIP" ? "" : $"listen = \"{address}:24\", ")}"
            + $"allow = {Format(ListTexts("allow"))}, {servers} }}{delimiter}"
            + $"\nand in Postfix's main.cf, instead of the socketmap in transport_maps:\n  virtual_transport = lmtp:inet:{address}:24";
        mailboxes.Reading.FailUndecided(Path, null, rule, value.Source);

        IEnumerable<string> ListTexts(string key) => block?.Find(key) switch
        {
            ConfigList list => list.Items.OfType<ConfigScalar>().Select(item => item.Text),
            ConfigScalar scalar => [scalar.Text],
            _ => [],
        };

        string FormatServer(MailHost host) =>
            (host.Name.Contains(':') ? $"[{host.Name}]:{port}" : $"{host.Name}:{port}")
            + (host.Weight == 100 ? "" : $" weight={host.Weight}");
    }

    private static string Format(IEnumerable<string> texts) => $"[{string.Join(", ", texts.Select(text => $"\"{text}\""))}]";
}
