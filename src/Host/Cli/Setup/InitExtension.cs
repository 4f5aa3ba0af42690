using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Revisions;

namespace HaActors.Host.Cli.Setup;

/// <summary><c>haactors init</c> for an existing file with sites: appends a site, a VIP or other nodes.</summary>
internal sealed class InitExtension(string file, Interfaces interfaces, TextWriter output, TextWriter errors)
{
    public int Run(string interfaceName, IReadOnlyList<string> nodes, ServiceSwitches switches)
    {
        using var variables = ServiceEnvironment.Borrow(file, errors);
        var read = Load();
        if (FindRefusal(read, nodes, switches) is { } refusal)
        {
            errors.WriteLine($"haactors: {refusal}");
            return ExitStatus.StartFailed;
        }

        var target = read.Own!.Files.FirstOrDefault(path => Path.GetFileName(path) == "cluster.conf", file);
        using var extension = new FileExtension(target);
        List<string> lines = [];
        if (switches.Site is { } site)
            lines.Add($"ha.sites.{site.Format(switches)}");
        if (switches.Vips.Count > 0)
            lines.Add(FileExtension.FormatVip(switches.Vips, read.Settings!.Services));
        if (interfaceName.Length > 0)
            lines.Add($"ha.node.interface = {HoconText.Quote(interfaceName)}");
        lines.AddRange(nodes.Select(node => $"ha.cluster.seeds += {HoconText.Quote(node)}"));
        extension.Append(lines);
        if (nodes.Count > 0 && read.Settings!.Cluster.Seeds.IsEmpty)
        {
            extension.CreateKey();
            if (Load().Settings?.Services.Node.Address is { } own)
                extension.Append([$"ha.cluster.seeds += \"{own}\""]);
        }

        if (Load().Errors is { IsEmpty: false } found)
        {
            errors.WriteLine($"{string.Join('\n', found)}\nhaactors: {target} is unchanged");
            return ExitStatus.BadConfiguration;
        }

        extension.Keep();
        var needsUpgrade = switches.Vips.Count + nodes.Count > 0 && read.Settings!.Services.Vips.IsEmpty;
        output.WriteLine($"Extended {target}. If the node is running, run: haactors {(needsUpgrade ? "upgrade" : "reload")}");
        if (nodes.Count > 0)
            output.WriteLine($"Then copy {Path.GetFileName(target)}, its includes and cluster.key to {string.Join(" and ", nodes)}.");
        return ExitStatus.Success;
    }

    private string? FindRefusal(ConfigResult read, IReadOnlyList<string> nodes, ServiceSwitches switches)
    {
        var addsNothing = switches.Site is null && switches.Vips.Count + nodes.Count == 0;
        if (read.Settings is not { Services.Sites: { IsEmpty: false } sites } || addsNothing)
            return $"{file} already exists: edit it, or remove it first";
        if (read.Overlay is not null)
            return "the cluster's configuration is no longer in this node's file; change it with haactors edit";
        if (switches.Site is null && switches.From.Count + switches.To.Count > 0)
            return $"{file} has sites; name the site for these servers with --site instead of --from";
        return sites.Any(site => site.Name == switches.Site?.Name) ? $"{file} has that site already; change it with haactors edit" : null;
    }

    private ConfigResult Load()
    {
        using var loader = NodeLoader.CreateReadOnly(file, CommonOptions.State);
        return loader.Load(new HaConfigReader(interfaces, Environment.MachineName));
    }
}
