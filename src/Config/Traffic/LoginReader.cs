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
    }

    private static readonly Dictionary<string, Choice> Protocols = new()
    {
        ["none"] = Choice.None,
        ["imap"] = Choice.Imap,
        ["pop3"] = Choice.Pop3,
    };

    /// <summary>Returns null if the frontend reads no login.</summary>
    public static LoginSettings? Read(Section section)
    {
        var protocol = section.GetChoice("protocol", Protocols);
        var settings = new LoginSettings(protocol == Choice.Imap ? LoginProtocol.Imap : LoginProtocol.Pop3)
        {
            UsesStartTls = section.GetBool("starttls"),
            AllowsPlaintext = section.GetBool("allow-plaintext"),
            TrustsNetwork = section.GetBool("trusted-network"),
        };
        section.RejectUnknownKeys();
        return protocol == Choice.None ? null : settings;
    }
}
