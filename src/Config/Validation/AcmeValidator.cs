using HaActors.Net.Model.Tls;

namespace HaActors.Config.Validation;

/// <summary>Validates that the cluster can obtain and share the certificates of the <c>tls.acme</c> blocks.</summary>
internal sealed class AcmeValidator(ConfigValidationContext context)
{
    public void Validate()
    {
        // The first block with each id and with each export folder.
        var earlier = new Dictionary<string, (string Path, AcmeSettings Acme)>();
        foreach (var frontend in context.Services.Frontends.Where(frontend => !frontend.Disabled))
        {
            var tls = $"ha.frontends.{frontend.Name}.tls";
            if (frontend.Tls?.Acme.Any() != true && !context.IsSetExplicitly($"{tls}.acme.names"))
                context.RejectIfSet($"{tls}.acme", "needs names: the DNS names of the certificate");
            foreach (var acme in frontend.Tls?.Acme ?? [])
            {
                var path = $"{tls}.{acme.ConfigKey}";
                ValidateEntry(path, acme);
                string[] keys = acme.ExportFolder.Length > 0 ? [acme.Id, acme.ExportFolder] : [acme.Id];
                foreach (var other in keys.Where(earlier.ContainsKey).Select(key => earlier[key]).Distinct())
                    ValidateNoConflict(path, acme, other.Path, other.Acme);
                foreach (var key in keys)
                    earlier.TryAdd(key, (path, acme));
            }
        }
    }

    private void ValidateEntry(string path, AcmeSettings acme)
    {
        var (cluster, frontends) = (context.Settings.Cluster, context.Services.Frontends);
        if (cluster.IsUnauthenticated && cluster.Seeds.Length > 1)
        {
            const string rule = "needs ha.cluster.key or ha.cluster.tls, because the nodes share private keys; run haactors cluster-key";
            context.Fail($"{path}.names", acme.Names[0], rule);
        }

        if (acme.ChallengeTypes(frontends).IsEmpty)
        {
            const string rule = "needs a frontend in mode http on port 80, one with TLS on port 443, or dns-program; "
                + "if a router forwards one of these ports, set challenge to http-01 or tls-alpn-01";
            context.Fail($"{path}.challenge", "auto", rule);
        }
        else if (acme.Challenge == AcmeSettings.Http01 && !frontends.Any(frontend => frontend is { Http: not null, Disabled: false }))
        {
            context.Fail($"{path}.challenge", acme.Challenge, "needs a frontend in mode http");
        }
    }

    private void ValidateNoConflict(string path, AcmeSettings acme, string otherPath, AcmeSettings other)
    {
        if (acme.Id == other.Id && (HowToOrder(acme) != HowToOrder(other) || !acme.DnsProgram.SequenceEqual(other.DnsProgram)))
        {
            context.Fail($"{path}.names", acme.Names[0],
                $"shares a certificate with {otherPath}, but uses a different account or challenge");
        }
        if (acme.ExportFolder.Length > 0 && acme.ExportFolder == other.ExportFolder
            && (acme.Id != other.Id || !acme.Notify.SequenceEqual(other.Notify)))
        {
            context.Fail($"{path}.export", acme.ExportFolder,
                $"is also used by {otherPath}, which has a different certificate or notify program");
        }

        static (string, string, string, TimeSpan, bool) HowToOrder(AcmeSettings each) =>
            (each.AccountId, each.TrustedRoots, each.Challenge, each.DnsWait, each.FollowsCname);
    }
}
