using HaActors.Net.Model;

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
        };
        section.RejectUnknownKeys();
        return protocol == Choice.None ? null : settings;
    }
}
