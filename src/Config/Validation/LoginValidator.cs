using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Validates that the frontends which read a login and the backends which balance by user belong together.</summary>
internal sealed class LoginValidator(ConfigValidationContext context)
{
    private static readonly string[] DependentKeys = ["starttls", "allow-plaintext", "trusted-network"];

    public void Validate()
    {
        var byUser = context.Services.Backends.Where(each => each.Balance == BalanceAlgorithm.User).Select(each => each.Name).ToHashSet();
        foreach (var frontend in context.Services.Frontends)
        {
            var path = $"ha.frontends.{frontend.Name}";
            if (frontend.Login is { } login)
            {
                ValidateLogin(frontend, login, path, byUser.Contains(frontend.Backend));
                continue;
            }

            if (!context.IsValid($"{path}.login.protocol"))
                continue;
            foreach (var key in DependentKeys)
                context.RejectIfSet($"{path}.login.{key}", "needs login.protocol = imap or pop3");
            foreach (var backend in byUser.Count == 0 ? [] : frontend.ServedBackends().Where(byUser.Contains).Distinct())
            {
                context.FailAtOrigin($"ha.backends.{backend}.balance", "user",
                    $"needs the user's name, which {frontend.Name} does not read. Use a service with protocol = imap, imaps, pop3, "
                    + "pop3s or lmtp, or set login.protocol in the frontend");
            }
        }
    }

    private void ValidateLogin(FrontendSettings frontend, LoginSettings login, string path, bool balancesByUser)
    {
        var protocol = $"{login.Protocol}".ToLowerInvariant();
        if (frontend.Http is not null || frontend.Kernel is not null)
        {
            context.Fail($"{path}.login.protocol", protocol, "needs mode = tcp");
            return;
        }

        if (!balancesByUser && context.IsValid($"ha.backends.{frontend.Backend}.balance"))
            context.FailAtOrigin($"{path}.login.protocol", protocol, $"needs balance = user in the backend {frontend.Backend}");
        // A certificate that could not be read has its own error, as has one that a service's protocol needs.
        var hasTls = frontend.Tls is not null || context.HasItems($"{path}.tls.certificates")
            || frontend.ServiceProtocol is "imaps" or "pop3s";
        if (login.Protocol == LoginProtocol.Lmtp)
            ValidateDelivery(frontend, path, startsWithTls: hasTls && !login.UsesStartTls);
        if (!hasTls && !login.AllowsPlaintext && login.Protocol != LoginProtocol.Lmtp)
        {
            context.FailAtOrigin($"{path}.login.protocol", protocol,
                "the node reads the login, so it needs a certificate or acme.names. For passwords without TLS, set login.allow-plaintext");
        }
        else if (!hasTls && login.UsesStartTls)
        {
            context.Fail($"{path}.login.starttls", "on", "needs a certificate in tls");
        }

        const string greetsFirst = "cannot be combined with reading the login";
        if (frontend.DeferAccept)
            context.Fail($"{path}.defer-accept", "true", $"{greetsFirst}: the node greets before the client sends");
        if (!frontend.ServerNames.IsEmpty)
            context.Fail($"{path}.server-names", "…", $"{greetsFirst}: the user's name selects the server");
        if (frontend.ConnectionRules.Any(rule => rule.Action.ListBackends().Any() || rule.Action.Has(ActionTraits.SelectsBackend)))
            context.Fail($"{path}.connection-rules", "use-backend", $"{greetsFirst}: the user's name selects the server");
        if (frontend.ConnectionRules.Any(rule => TestsFirstBytes(rule, startsWithTls: hasTls && !login.UsesStartTls)))
            context.Fail($"{path}.connection-rules", "…", $"{greetsFirst}: a rule tests data that clients send only after the greeting");
    }

    private void ValidateDelivery(FrontendSettings frontend, string path, bool startsWithTls)
    {
        const string rule = "cannot be combined with LMTP and balance = user";
        if (startsWithTls)
            context.Fail($"{path}.login.starttls", "off", "must be on for LMTP with a certificate");
        if (frontend.AcceptProxy)
            context.Fail($"{path}.accept-proxy", "true", rule);
        if (frontend.GreetingDelay > TimeSpan.Zero)
            context.Fail($"{path}.greeting-delay", context.TextOf($"{path}.greeting-delay"), rule);
        if (frontend.ServiceProtocol is null && !frontend.ConnectionRules.Any(each => each.Action.Refuses))
            context.Fail($"{path}.login.protocol", "lmtp", "has no login, so connection-rules needs \"reject unless { src NETWORK }\"");
    }

    private static bool TestsFirstBytes(HttpRule rule, bool startsWithTls)
    {
        var leaves = rule.When?.Leaves ?? [];
        var testsClientHello = rule.Action.Has(ActionTraits.ReadsServerName) || leaves.Any(leaf =>
            leaf is HttpCondition.Text { Subject: HttpSubject.ServerName or HttpSubject.Alpn } or HttpCondition.FirstBytes);
        return leaves.Any(leaf => leaf is HttpCondition.Content) || (testsClientHello && !startsWithTls);
    }
}
