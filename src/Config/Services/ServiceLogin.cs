using HaActors.Config.Syntax;

namespace HaActors.Config.Services;

/// <summary>The parts of a service that concern the names of mail users, which the node reads with <c>balance = user</c>.</summary>
/// <param name="block">The service's entry.</param>
/// <param name="certificate">The key that gives the node a certificate, or null.</param>
internal sealed class ServiceLogin(ConfigObject block, ConfigReadContext reading, ConfigValue? certificate)
{
    private static readonly string[] GeneratedKeys = ["protocol", "starttls"];

    private ConfigValue WrittenProtocol => block.Find("protocol")!;

    /// <summary>Returns the frontend's <c>login</c> block.</summary>
    /// <param name="written">The service's own and inherited keys of that block.</param>
    public ConfigObject CreateBlock(string name, ServiceProtocol protocol, List<int> ports, ConfigObject? written)
    {
        foreach (var value in GeneratedKeys.Select(key => written?.Find(key)).OfType<ConfigValue>())
            reading.Fail(value, "follows from the service's protocol and certificate; remove it");
        if (protocol.Inner is not null && certificate is null)
            reading.Fail(WrittenProtocol, "needs certificate or acme.names with balance = user, because the node reads the login");
        var usesStartTls = protocol.Inner is null && certificate is not null;
        if (usesStartTls && protocol.FindEncrypted() is { } encrypted)
            RejectImplicitTls(name, encrypted, ports);
        var login = written is null ? new BlockBuilder(block) : BlockBuilder.From(written);
        return login.Set("protocol", BlockBuilder.Derive(WrittenProtocol, protocol.Check))
            .Set("starttls", usesStartTls ? "on" : "off").Build();
    }

    public void RejectUnusedKeys()
    {
        if (block.Find("login") is { } login)
            reading.Fail(login, "needs balance = user, with protocol = imap, imaps, pop3 or pop3s");
    }

    // Without balance = user, a certificate turns imap into imaps. A service that relied on that must not change its port unnoticed.
    private void RejectImplicitTls(string name, ServiceProtocol encrypted, List<int> ports)
    {
        var isNamedSo = name.EndsWith(encrypted.Name, StringComparison.OrdinalIgnoreCase);
        if (!isNamedSo && !ports.Contains(encrypted.Port))
            return;
        reading.Fail(WrittenProtocol, $"means STARTTLS with balance = user. For TLS from the first byte, as on port {encrypted.Port}, "
            + $"write a service with protocol = {encrypted.Name}{(isNamedSo ? "; otherwise rename this one" : "")}");
    }
}
