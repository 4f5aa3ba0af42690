using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Discovery;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Acme;

/// <summary>The TXT record of a DNS-01 challenge (RFC 8555 section 8.4).</summary>
/// <param name="Name">With a final dot.</param>
internal sealed record DnsRecord(string Name, string Value)
{
    /// <exception cref="AcmeException">The record's CNAME cannot be followed.</exception>
    public static async Task<DnsRecord> FindAsync(AcmeContext context, AcmeSettings settings, Challenge challenge, CancellationToken cancel)
    {
        var name = $"_acme-challenge.{challenge.Name}.";
        var value = Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(challenge.KeyAuthorization())));
        if (!settings.FollowsCname)
            return new DnsRecord(name, value);
        try
        {
            return new DnsRecord(await CnameChain.FollowAsync(name, each => context.FindCname(each, cancel)), value);
        }
        catch (IOException error)
        {
            throw new AcmeException($"cannot follow the CNAME at {name.TrimEnd('.')}: {error.Message}") { IsTransient = true };
        }
    }
}
