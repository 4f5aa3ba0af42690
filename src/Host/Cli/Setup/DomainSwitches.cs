using System.CommandLine;
using HaActors.Config.Syntax;

namespace HaActors.Host.Cli.Setup;

/// <summary>The switches of <c>haactors proxy</c> that turn on automatic HTTPS, as typed. Empty means not given.</summary>
internal sealed record DomainSwitches(IReadOnlyList<string> Domains, string Email, string Directory, string CaFile)
{
    private const string HttpsPort = ":443";

    /// <summary>Adds the switches to a command that has the <see cref="ServiceSwitches"/>.</summary>
    /// <returns>
    /// A function that returns the given service switches extended by the parsed domain options and the defaults that those imply.
    /// </returns>
    public static Func<ParseResult, ServiceSwitches, ServiceSwitches> AddTo(Command command)
    {
        var domain = ServiceSwitches.CreateListOption(
            "--domain",
            "NAME",
            "Serves HTTPS with a certificate from Let's Encrypt, whose terms you accept, and redirects port 80. "
            + "Changes the defaults to --from :443 --mode http. Can be repeated.",
            isRequired: false);
        var email = ServiceSwitches.CreateOption("--email", "ADDRESS", "Contact address for the certificate authority.", "");
        var directory = ServiceSwitches.CreateOption("--acme-directory", "URL", "Directory of another ACME certificate authority.", "");
        var caFile = ServiceSwitches.CreateOption("--acme-ca-file", "FILE", "Roots to trust when connecting to that directory.", "");
        var (from, mode) = (command.Options.First(each => each.Name == "--from"), command.Options.First(each => each.Name == "--mode"));
        Option[] dependent = [email, directory, caFile];
        foreach (var option in dependent.Prepend(domain))
            command.Add(option);
        command.Validators.Add(result =>
        {
            if (!IsGiven(domain) && !IsGiven(from))
                result.AddError("Option '--from' is required, unless '--domain' is given.");
            foreach (var option in dependent.Where(option => IsGiven(option) && !IsGiven(domain)))
                result.AddError($"Option '{option.Name}' needs '--domain'.");

            bool IsGiven(Option option) => result.GetResult(option) is { Implicit: false };
        });
        return (parsed, service) => parsed.GetValue(domain) is not { Length: > 0 } names ? service : service with
        {
            Domain = new DomainSwitches(names, parsed.GetValue(email)!, parsed.GetValue(directory)!, parsed.GetValue(caFile)!),
            From = service.From.Count > 0 ? service.From : [HttpsPort],
            Mode = parsed.GetResult(mode) is { Implicit: false } ? service.Mode : "http",
        };
    }

    /// <summary>Adds a frontend that redirects HTTP to HTTPS. It listens on port 80 of each address that is bound on port 443.</summary>
    public static void AddRedirect(ConfigWriter text, IEnumerable<string> binds)
    {
        var plain = ServiceBlocks.FormatList(
            binds.Where(bind => bind.EndsWith(HttpsPort, StringComparison.Ordinal)).Select(bind => $"{bind[..^HttpsPort.Length]}:80"));
        if (plain.Length > 0)
        {
            text.AddLine(
                $"  frontends.redirect {{ bind = [{plain}], mode = http, rules = [\"redirect scheme https code 308\"] }}", "--domain");
        }
    }

    /// <summary>Adds the <c>acme</c> keys to the site or service that is being written.</summary>
    public void AddAcme(ConfigWriter text)
    {
        Add("email", "--email", Email);
        Add("directory", "--acme-directory", Directory);
        Add("ca-file", "--acme-ca-file", CaFile);

        void Add(string key, string option, string value)
        {
            if (value.Length > 0)
                text.AddLine($"    acme.{key} = {HoconText.Quote(value)}", $"{option} {value}");
        }
    }
}
