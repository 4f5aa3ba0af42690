using System.Diagnostics;
using HaActors.Host.Preflight;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Preflight;

public sealed class SavedRulesetTests : IDisposable
{
    private const string Firewall = "table inet filter {\n\tchain input {\n\t\tiif lo accept # not table ip haactors_relay\n\t}\n}\n";
    private const string Saved = "table ip6 haactors_relay { # progname haactors\n\tflags owner\n\tchain ha_in {\n\t}\n}\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private string Main => Path.Combine(_folder.FullName, "nftables.conf");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Status_warns_about_saved_tables_until_the_suggested_command_has_removed_them()
    {
        File.WriteAllText(Main, Saved + Firewall + Saved);
        var problems = new NodeProblems(TimeProvider.System);
        var ruleset = new SavedRuleset(Main);

        ruleset.Report(problems);
        var problem = Assert.Single(problems.Current);
        using (var remedy = Process.Start("sh", ["-c", problem.Text[problem.Text.IndexOf("sed ", StringComparison.Ordinal)..]]))
            remedy.WaitForExit();
        ruleset.Report(problems);

        Assert.Equal(Firewall, File.ReadAllText(Main));
        Assert.Empty(problems.Current);
    }

    [Fact]
    public void Included_files_are_searched_despite_cycles_devices_and_missing_folders()
    {
        var included = Path.Combine(_folder.CreateSubdirectory("rules").FullName, "saved.nft");
        File.WriteAllText(included, $"include \"{Main}\"\n{Saved}");
        File.WriteAllText(Main, $"include \"/dev/zero\"\ninclude \"/no/such/*\"\ninclude \"{_folder.FullName}/rules/*.nft\"\n");

        Assert.StartsWith($"{included} holds", Assert.Single(new SavedRuleset(Main).FindWarnings()), StringComparison.Ordinal);
    }
}
