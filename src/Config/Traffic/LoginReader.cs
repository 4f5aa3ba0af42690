using HaActors.Config.Routing;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Traffic;

/// <summary>Reads a frontend's <c>login</c> block.</summary>
internal static class LoginReader
{
    private enum Choice
    {
        None,
        Imap,
        Pop3,
        Lmtp,
    }

    private static readonly Dictionary<string, Choice> Protocols = new()
    {
        ["none"] = Choice.None,
        ["imap"] = Choice.Imap,
        ["pop3"] = Choice.Pop3,
        ["lmtp"] = Choice.Lmtp,
    };

    /// <summary>Returns null if the frontend reads no login.</summary>
    public static LoginSettings? Read(Section section)
    {
        var protocol = section.GetChoice("protocol", Protocols);
        var known = protocol switch
        {
            Choice.Imap => LoginProtocol.Imap,
            Choice.Pop3 => LoginProtocol.Pop3,
            _ => LoginProtocol.Lmtp,
        };
        var settings = new LoginSettings(known)
        {
            UsesStartTls = section.GetBool("starttls"),
            AllowsPlaintext = section.GetBool("allow-plaintext"),
            TrustsNetwork = section.GetBool("trusted-network"),
            Script = ReadScript(section, protocol),
        };
        section.RejectUnknownKeys();
        return protocol == Choice.None ? null : settings;
    }

    private static HttpRule? ReadScript(Section section, Choice protocol)
    {
        if (section.GetScalar("script") is not { Text.Length: > 0 } name)
            return null;
        return RuleErrors.ParseOrReport(section.Reading, name, () =>
        {
            if (protocol is Choice.None or Choice.Lmtp)
                throw new FormatException("needs login.protocol = imap or pop3");
            var script = new ActionSyntax([], RuleKind.Connection, section.Reading).FindScript(name.Text);
            return new HttpRule(null, ScriptAction.Create(script, RuleKind.Connection, ScriptHandler.OnLogin));
        });
    }
}
