using System.CommandLine;
using System.Net;
using System.Text;
using HaActors.Config;
using HaActors.Config.Tls;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Files;

namespace HaActors.Host.Cli;

/// <summary><c>haactors certificate root</c> and <c>create-root</c>. They need no running node, and change no trust store.</summary>
internal sealed class RootCertificateCommands(TextWriter output, TextWriter errors)
{
    public Command CreatePrint() => Create(
        "root", "Prints the root that clients of sites with certificate = internal must trust, as PEM.", (ca, _, _) => Print(ca));

    public Command CreateNew()
    {
        var permit = new Option<string[]>("--permit")
        {
            Description = "Limit the root to this domain and the names below it, or to this network. Can be repeated.",
            HelpName = "NAME",
        };
        var command = Create(
            "create-root", "Creates the root for certificate = internal. Run it once per cluster.",
            (ca, parsed, state) => Generate(ca, ParseConstraints(parsed.GetValue(permit) ?? []), state));
        command.Add(permit);
        // A second name after --permit would otherwise become the file of the private key.
        command.Validators.Add(parsed =>
        {
            if (parsed.GetResult(permit) is not null && parsed.GetValue<string?>("FILE") is { } file && LooksLikeName(file))
                parsed.AddError($"{file}: repeat --permit for each name, or write ./{file} for a file.");
        });
        return command;
    }

    private static bool LooksLikeName(string file) =>
        IPNetwork.TryParse(file, out _) || (!file.Contains('/') && Path.GetExtension(file) is not (".key" or ".pem"));

    private static NameConstraints? ParseConstraints(string[] values)
    {
        List<string> domains = [];
        List<IPNetwork> networks = [];
        foreach (var value in values.Select(each => each.ToLowerInvariant()))
        {
            if (IPNetwork.TryParse(value, out var network))
                networks.Add(network);
            else if (AcmeReader.IsDnsName(value) && value[0] != '*')
                domains.Add(value);
            else
                throw new RevisionException($"--permit {value}: must be a domain such as home.arpa, or a network such as 10.0.0.0/8");
        }

        return values.Length == 0 ? null : new NameConstraints(domains, networks);
    }

    // The configuration may be missing, or invalid for lack of the root.
    private InternalCaReader Locate(string config, string state)
    {
        if (!Path.Exists(config))
            return new InternalCaReader(new ConfigReadContext { Folder = Path.GetDirectoryName(config) ?? "" }, "", kept: null);
        using var variables = ServiceEnvironment.Borrow(config, errors);
        using var loader = NodeLoader.CreateReadOnly(config, state);
        loader.AcceptsOtherFile = true;
        var read = loader.Load(new HaConfigReader(Interfaces.ReadLocal(), Environment.MachineName));
        return read.InternalCa ?? throw new RevisionException(string.Join('\n', read.Errors));
    }

    private static InternalRoot Parse(string text, string file) =>
        InternalRoot.Parse(text) ?? throw new RevisionException($"{file} is damaged, or is not from haactors certificate create-root");

    private static string Describe(InternalRoot root) =>
        $"SHA-256 fingerprint: {root.Fingerprint}\n"
        + $"Valid from {root.NotBefore:u} until {root.NotAfter:u}, for {root.Constraints?.ToString() ?? "any name"}.";

    private Command Create(string name, string description, Action<InternalCaReader, ParseResult, string> run)
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "The file of a root and its private key. The default is the root of the node's configuration.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var config = CommonOptions.CreateConfig();
        var state = CommonOptions.CreateState();
        var command = new Command(name, description) { file, config, state };
        command.SetAction(parsed =>
        {
            try
            {
                var ca = parsed.GetValue(file) is { } path
                    ? new InternalCaReader(new ConfigReadContext(), Path.GetFullPath(path), kept: null)
                    : Locate(Path.GetFullPath(parsed.GetRequiredValue(config)), parsed.GetRequiredValue(state));
                run(ca, parsed, parsed.GetRequiredValue(state));
                return ExitStatus.Success;
            }
            catch (Exception e) when (RevisionException.IsExpected(e) || e is InputFileException or ArgumentException)
            {
                errors.WriteLine($"haactors: {e.Message}");
                return ExitStatus.BadConfiguration;
            }
        });
        return command;
    }

    private void Print(InternalCaReader ca)
    {
        if (ca.KeptText is null && !Path.Exists(ca.FileName))
        {
            throw new RevisionException($"found no root at {ca.FileName}. Run this as the node's user, and name its file with --config. "
                + "If the cluster has no root yet, run haactors certificate create-root");
        }

        var root = Parse(ca.KeptText ?? InternalCaReader.ReadText(ca.FileName), ca.FileName);
        output.WriteLine(root.PublicPem);
        errors.WriteLine(Describe(root));
    }

    private void Generate(InternalCaReader ca, NameConstraints? constraints, string stateFolder)
    {
        if (ca.KeptText is not null || Path.Exists(ca.FileName))
        {
            throw new RevisionException($"{(ca.KeptText is null ? $"{ca.FileName} exists" : "the cluster has a root")} already. "
                + $"To replace a root, give this command a new FILE, and set {InternalCaReader.Key} to it");
        }

        var text = InternalRoot.Generate(DateTime.UtcNow, constraints);
        try
        {
            NodeAccountFile.Write(ca.FileName, Encoding.ASCII.GetBytes(text), stateFolder);
        }
        catch (Exception e) when (e is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new RevisionException(
                $"cannot write {ca.FileName}: its folder is missing or not writable. Run this as root, or name your file with --config");
        }

        output.WriteLine($"Created {ca.FileName}. Keep it secret; clients need only the output of haactors certificate root.");
        output.WriteLine(Describe(Parse(text, ca.FileName)));
    }
}
