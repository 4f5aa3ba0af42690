using System.Text.Json.Nodes;
using HaActors.Actors.Model;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// Provides the account for one attempt. After a change of the email address it keeps the previous account, to which the CA's raised limits
/// and the domains' CAA records may be bound.
/// </summary>
internal sealed partial class AccountRegistration(
    AcmeContext context, AcmeSettings settings, IReadOnlySet<string> accountsInUse, AcmeClient client)
{
    private readonly string _issuer = (settings with { Email = "" }).AccountId;

    /// <summary>Set by <see cref="RegisterAsync"/>.</summary>
    public AcmeAccount Account { get; private set; } = new(settings.AccountId, "", null);

    public async Task RegisterAsync()
    {
        var previous = context.Table.Entries.OfType<AcmeAccount>().Where(IsPredecessor).MaxBy(each => each.Stamp);
        Account = context.Table.Find<AcmeAccount>(Account.Id)
            ?? context.Store(Account with { Key = previous?.Key ?? CertificateFactory.GenerateKeyPem(isRsa: false) });
        var hasOldContact = previous?.Key == Account.Key && (Account.Url is null || previous.Stamp > Account.Stamp);
        if (Account is { Url: not null, Issuer: not null } && !hasOldContact)
            return;

        var registered = Account with { Url = Account.Url ?? await client.RegisterAsync(Account), Issuer = _issuer };
        if (hasOldContact)
            await UpdateContactAsync(registered);
        Account = context.Store(registered);
    }

    /// <summary>Makes the next attempt register again if the CA has lost or deactivated the account. Returns true if so.</summary>
    public async Task<bool> ReplaceIfInvalidAsync(AcmeException error)
    {
        var next = Account with { Url = null };
        if (error.Type == "unauthorized" && (Account.Url is null || await client.IsDeactivatedAsync(Account)))
            next = next with { Key = CertificateFactory.GenerateKeyPem(isRsa: false) };
        else if (error.Type != "accountDoesNotExist")
            return false;
        // A concurrent order may have replaced the account already.
        if (context.Table.Find<AcmeAccount>(Account.Id)?.Stamp == Account.Stamp)
            context.Store(next);
        return true;
    }

    // Release 0.3 recorded no issuer. A wrong guess is harmless, because a CA that does not know the key creates an account for it.
    private bool IsPredecessor(AcmeAccount other)
    {
        if (accountsInUse.Contains(other.Id) || !Uri.TryCreate(other.Url, UriKind.Absolute, out var url))
            return false;
        return other.Issuer is null
            ? settings.EabKeyId.Length == 0 && url.Authority == settings.Directory.ToUri().Authority
            : other.Issuer == _issuer;
    }

    // RFC 8555 section 7.3.2.
    private async Task UpdateContactAsync(AcmeAccount account)
    {
        try
        {
            var contact = settings.Email.Length > 0 ? new JsonArray($"mailto:{settings.Email}") : [];
            await client.PostAsync(account, account.Url!, new JsonObject { ["contact"] = contact });
        }
        catch (AcmeException error)
        {
            LogContactUnchanged(context.Logger, settings.Email, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Cannot change the email address of the ACME account to \"{Email}\": {Reason}")]
    private static partial void LogContactUnchanged(ILogger logger, string email, string reason);
}
