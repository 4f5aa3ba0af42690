using HaActors.PbmProtocol.Client;
using HaActors.PbmProtocol.Terminal;
using HaActors.PbmProtocol.Top;

namespace HaActors.Pbm;

/// <summary>The pbm program: runs one command, or opens a prompt if none is given.</summary>
public static class PbmClient
{
    private const string Help = """
        pbm runs commands on a node.

        pbm [NODE] PALETTE COMMAND [-switch value ...]   runs one command
        pbm [NODE] PALETTE COMMAND --help                describes a command, also without a running node
        pbm [NODE] status                                shows what is served, and lists problems
        pbm [NODE] status -check yes                     the same as a Nagios plugin; exits with 0 ok, 1 warning, 2 critical, 3 unknown
        pbm [NODE] top                                   servers, addresses and nodes, live; h lists the keys
        pbm [NODE]                                       opens a prompt
        pbm [NODE] help [PALETTE [COMMAND]]              lists the node's commands
        pbm --complete LINE                              lists completions for the last word of LINE, for shells
        pbm --help                                       prints this text

        Required arguments can be given by position, and switches with two dashes: pbm node drain h3 --wait -o json
        NODE is HOST:PORT, or the path of a socket file. The default is the local node: /run/haactors/pbm.sock, then 127.0.0.1:9110.
        Tables are fitted to the width of a terminal. Redirected output is never shortened.
        Exit status: 0 success, 1 the command failed, 2 usage error, 3 the node can't be reached.

        """;

    private const string CompleteOption = "--complete";

    /// <param name="input">Lines for the prompt.</param>
    /// <param name="screen">The terminal, or null if the output is redirected.</param>
    /// <returns>A value of PbmStatus.</returns>
    internal static async Task<int> RunAsync(
        IReadOnlyList<string> args, TextReader input, TextWriter output, TextWriter error, Screen? screen = null)
    {
        if (args is ["--help" or "-h", ..] or ["top", "--help" or "-h"])
        {
            await output.WriteAsync(Help).ConfigureAwait(false);
            return PbmStatus.Success;
        }

        if (args is [CompleteOption, var line])
            return await CompleteAsync(line, output).ConfigureAwait(false);

        var node = NodeAddress.Default;
        var hasNode = args.Count > 0 && NodeAddress.LooksLikeAddress(args[0]);
        var words = hasNode ? args.Skip(1).ToList() : args;
        if (hasNode && !NodeAddress.TryParse(args[0], out node))
        {
            var message = NodeAddress.DescribeInvalid(args[0]);
            if (StatusCheck.IsRequested(words))
                return await StatusCheck.FailAsync(message, output).ConfigureAwait(false);
            await error.WriteLineAsync(message).ConfigureAwait(false);
            return PbmStatus.Usage;
        }

        if (StatusCheck.IsRequested(words))
        {
            Task Query(TextWriter reply) => new Session(new NodeClient(node, reply, reply), reply, reply).RunAsync(words);
            return await StatusCheck.RunAsync(node, Query, output, StatusCheck.Timeout).ConfigureAwait(false);
        }

        if (words is ["top"])
            return await new TopProgram(node, output).RunAsync(screen, error).ConfigureAwait(false);
        var isInteractive = screen is not null && (input != Console.In || !Console.IsInputRedirected);
        var client = new NodeClient(node, output, error, screen) { Keyboard = isInteractive ? input : null, OpenInput = () => input };
        var session = new Session(client, output, error);
        if (words.Count > 0)
            return await session.RunAsync(words).ConfigureAwait(false);

        try
        {
            return await new Prompt(node, session, input, output).RunAsync().ConfigureAwait(false);
        }
        catch (NodeUnreachableException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Unreachable;
        }
    }

    /// <param name="line">The line typed so far, including the program name.</param>
    private static async Task<int> CompleteAsync(string line, TextWriter output)
    {
        var rest = line[Math.Min(line.Length, line.IndexOf(' ') + 1)..].TrimStart();
        var node = NodeAddress.Default;
        if (Prompt.Split(rest) is [var first, ..]
            && NodeAddress.LooksLikeAddress(first)
            && rest.Length > first.Length
            && NodeAddress.TryParse(first, out node))
        {
            rest = rest[first.Length..].TrimStart();
        }

        try
        {
            var palettes = await new NodeClient(node, TextWriter.Null, TextWriter.Null).GetPalettesAsync().ConfigureAwait(false);
            foreach (var proposal in await Completion.FindAsync(palettes, ["help", "top"], rest, new NodeTables(node).ListNamesAsync)
                .ConfigureAwait(false))
            {
                await output.WriteLineAsync(proposal).ConfigureAwait(false);
            }

            return PbmStatus.Success;
        }
        catch (NodeUnreachableException)
        {
            // Tab completion must not print errors.
            return PbmStatus.Unreachable;
        }
    }
}
