using System.CommandLine;
using System.ComponentModel;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Import;

namespace HaActors.Host.Cli.Joining;

/// <summary>The command lines of <c>haactors invite</c>, <c>join</c>, <c>leave</c> and <c>edit</c>.</summary>
internal sealed class ClusterCommands(TextWriter output, TextWriter errors)
{
    private readonly Option<string> _config = CommonOptions.CreateConfig();
    private readonly Option<string> _state = CommonOptions.CreateState();

    public Command CreateInvite()
    {
        var vips = ServiceSwitches.CreateListOption("--vip", "ADDRESS/LENGTH", "The first virtual address. Can be repeated.", false);
        var name = ServiceSwitches.CreateOption("--interface", "NAME", "This node's interface. Default: the one in the VIP's subnet.", "");
        var expires = ServiceSwitches.CreateOption("--expires", "DURATION", "How long the token is valid, at most 24h.", "1h");
        var command = new Command("invite", "Prints the command that adds another machine to this cluster as a new node.")
        {
            vips, name, expires, _config, _state,
        };
        return WithAction(command, parsed => new InviteCommand(ConfigOf(parsed), parsed.GetValue(_state)!, output, errors)
            .RunAsync(parsed.GetValue(vips) ?? [], parsed.GetValue(name)!, parsed.GetValue(expires)!));
    }

    public Command CreateLeave()
    {
        var timeout = ServiceSwitches.CreateOption("--timeout", "DURATION", "How long to wait for the node's connections.", "5m");
        var force = new Option<bool>("--force") { Description = "Leaves even if VIPs or connections remain after the timeout." };
        var command = new Command("leave", "Drains this node, removes it from its cluster for good, and disables its service.")
        {
            timeout, force, _config, _state,
        };
        var keyboard = Console.IsInputRedirected || Console.IsOutputRedirected ? null : Console.In;
        return WithAction(command, parsed => new LeaveCommand(ConfigOf(parsed), parsed.GetRequiredValue(_state), keyboard, output)
            .RunAsync(parsed.GetRequiredValue(timeout), parsed.GetValue(force)));
    }

    public Command CreateJoin()
    {
        var address = new Argument<string>("ADDRESS") { Description = "The inviting node, with its cluster port unless that is 4053." };
        var token = new Argument<string?>("TOKEN")
        {
            Description = "The token from haactors invite. Without it, or with -, the token is read from standard input.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var file = ServiceSwitches.CreateOption("--token-file", "FILE", "Reads the token from a file.", "");
        var name = ServiceSwitches.CreateOption("--name", "NAME", "The name of the new node. Default: the host name.", "");
        var noStart = new Option<bool>("--no-start") { Description = "Writes the files, but does not start the service." };
        var check = new Option<bool>("--check")
        {
            Description = "Only checks this machine, tries the servers and compares its old files, also while keepalived and HAProxy run.",
        };
        var keepalived = new Option<string?>("--keepalived")
        {
            Description = $"This machine's old file, to compare. Default: {OldFiles.DefaultKeepalived}.",
            HelpName = "FILE",
        };
        var haproxy = ImportCommandLine.CreatePaths(
            "--haproxy", $"The same for HAProxy. Default: the files of the running HAProxy, or {OldFiles.DefaultHaproxy}.");
        var accept = ImportCommandLine.CreateAccept("--check");
        var command = new Command("join", "Adds this machine as a node to the cluster that has invited it, and starts it.")
        {
            address, token, file, name, noStart, check, accept, keepalived, haproxy, _config, _state,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetResult(accept) is { Tokens.Count: > 0 } && !parsed.GetValue(check))
                parsed.AddError("--accept needs --check.");
        });
        return WithAction(command, parsed => new JoinCommand(new NodeFiles(ConfigOf(parsed), parsed.GetValue(_state)!), output, errors)
        {
            Name = parsed.GetValue(name)!,
            OnlyChecks = parsed.GetValue(check),
            GivenFiles = new ImportOptions(parsed.GetValue(keepalived), [.. parsed.GetValue(haproxy) ?? []], null)
            {
                Accepted = [.. parsed.GetValue(accept) ?? []],
            },
            StartsService = !parsed.GetValue(noStart) && ConfigOf(parsed) == CommonOptions.DefaultConfig,
        }.RunAsync(parsed.GetValue(address)!, JoinCommand.ReadToken(parsed.GetValue(token), parsed.GetValue(file)!, Console.In)));
    }

    public Command CreateEdit()
    {
        var allowRemoval = new Option<bool>("--allow-removal") { Description = "In a script: consents to removing a VIP or frontend." };
        var allowMinority = new Option<bool>("--allow-minority") { Description = "Continues without a majority of the nodes." };
        var local = new Option<bool>("--local") { Description = "Edits this node's own file: ha.node, ha.admin and other local keys." };
        var file = new Argument<string?>("FILE")
        {
            Description = "A file that the configuration names, such as a password file. Edits the cluster's version of it instead.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(
            "edit",
            "Opens the cluster's configuration in your editor, shows the differences and applies them. Use it to add, change, rename or "
                + "remove a site, service, VIP, frontend, backend, server, certificate or user, and to create, set or delete any key.")
        {
            file, local, allowRemoval, allowMinority, _config,
        };
        return WithAction(command, async parsed =>
        {
            var node = FindLocalNode(ConfigOf(parsed));
            await node.RequireDraftSupportAsync();
            var keyboard = Console.IsInputRedirected ? null : Console.In;
            var consent = new EditConsent(parsed.GetValue(allowRemoval) || keyboard is not null, parsed.GetValue(allowMinority));
            var target = (parsed.GetValue(file), parsed.GetValue(local)) switch
            {
                (null, true) => await EditTarget.OpenLocalAsync(node, ConfigOf(parsed), output),
                (null, false) => await EditTarget.OpenAsync(node, ConfigOf(parsed), consent, output),
                ({ Length: > 0 } name, false) =>
                    await SharedFileTarget.FetchAsync(node, Path.GetFullPath(name), consent, output),
                _ => throw new RevisionException("FILE: must be a path, and cannot be combined with --local"),
            };
            return await new EditCommand(target, EditCommand.RunEditor, keyboard, output, errors).RunAsync();
        });
    }

    private string ConfigOf(ParseResult parsed) => Path.Combine(Environment.CurrentDirectory, parsed.GetValue(_config)!);

    private Command WithAction(Command command, Func<ParseResult, Task<int>> run)
    {
        command.SetAction(parsed =>
        {
            try
            {
                return run(parsed).GetAwaiter().GetResult();
            }
            catch (Exception e) when (RevisionException.IsExpected(e) || e is Win32Exception or OperationCanceledException)
            {
                errors.WriteLine($"haactors: {(e is OperationCanceledException ? "the other node did not respond in time" : e.Message)}");
                return ExitStatus.StartFailed;
            }
        });
        return command;
    }

    private static LocalNode FindLocalNode(string config)
    {
        using var variables = ServiceEnvironment.Borrow(config, TextWriter.Null);
        var reader = new HaConfigReader(Interfaces.ReadLocal(), Environment.MachineName);
        var own = reader.ReadFile(config, revision: 1);
        return new LocalNode((own.Settings ?? reader.ReadMachine(own.Own))?.Admin.Pbm.Socket ?? LocalNode.DefaultSocket);
    }
}
