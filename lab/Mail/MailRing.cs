using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Mail;

/// <summary>Builds the cluster as its guide does: the first machine gets the file, and each other one is invited.</summary>
internal sealed class MailRing(ScenarioReporter reporter)
{
    public const int Services = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public List<LabNode> Members { get; } = [];

    public void Add(LabNode node)
    {
        node.UseStateFolder();
        if (Members is [var first, ..])
        {
            var invitation = Run(first, "invite").Trim().Split(' ');
            Run(node, [.. invitation[1..], "--name", node.Name]);
        }
        else
        {
            using var guide = new StreamReader(typeof(MailRing).Assembly.GetManifestResourceStream("mail.md")!);
            var section = guide.ReadToEnd().Split("## Mail servers on the nodes")[1];
            var ring = section.Split("```hocon")[1].Split("```")[0].Replace("10.0.0.", "10.77.0.");
            // The last line spares the first invite the replacement of the running program, which is slow on a busy machine.
            File.WriteAllText(node.Config, $"""
                {ring}
                ha.node.name = {node.Name}
                ha.admin.http.bind = "127.0.0.1:{LabNode.PagesPort}"
                ha.admin.apply.enabled = on

                """);
        }

        // The machines of a lab share one file system.
        File.AppendAllText(node.Config, $"ha.admin.pbm.socket = \"{LabNetwork.StateFolder}/{node.Name}.pbm\"\n");
        node.Start();
        Members.Add(node);
        reporter.Require(Timeout, $"{node.Name} is a member", () => LabSite.IsOneCluster(Members));
    }

    private static string Run(LabNode node, params string[] arguments) => Shell.Run(
        "ip",
        [
            "netns", "exec", LabNetwork.NamespaceOf(node.Name), "env", .. node.Environment, Path.Combine(node.Programs, "haactors"),
            .. arguments, "--config", node.Config,
        ]);
}
