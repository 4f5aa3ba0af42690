using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Setup;

/// <summary><c>haactors proxy</c>: runs a node without a configuration file, for a quick start or a single machine.</summary>
internal static class ProxyCommand
{
    public const string DefaultPageEndpoint = "127.0.0.1:8404";

    public static Command Create(TextWriter output, TextWriter errors)
    {
        var command = new Command("proxy",
            "Runs a load balancer without a configuration file. Example: haactors proxy --from :80 --to 10.0.0.21:8080");
        var switches = ServiceSwitches.AddTo(command, needsServers: true);
        var withDomain = DomainSwitches.AddTo(command);
        var page = ServiceSwitches.CreateOption("--page", "ADDRESS:PORT",
            "Listen address of the status page, or none to disable it.", DefaultPageEndpoint);
        var print = new Option<bool>("--print") { Description = "Writes the configuration on stdout instead of running it." };
        command.Add(page);
        command.Add(print);
        command.SetAction(parsed =>
        {
            var service = withDomain(parsed, switches(parsed));
            // A printed configuration may be meant for another account.
            var socket = parsed.GetValue(print) || CanCreateSystemSocket() ? null : SocketFiles.OfUser;
            var text = ProxyConfigTemplate.Render(service, parsed.GetValue(page)!, Interfaces.ReadLocal(), FindFreePort(), socket);
            if (!parsed.GetValue(print))
                return NodeCommand.Run(ConfigSource.FromText("haactors proxy", text), errors);
            output.Write(text.Text);
            return ExitStatus.Success;
        });
        return command;
    }

    private static bool CanCreateSystemSocket()
    {
        try
        {
            var folder = Directory.CreateDirectory(Path.GetDirectoryName(SocketFiles.OfSystem)!);
            File.Create(Path.Combine(folder.FullName, Path.GetRandomFileName()), bufferSize: 1, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static int FindFreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
