using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Admin.Management;

/// <summary>The output of <c>-o json</c> for a command that returns a message rather than a table. Its properties are JSON keys.</summary>
internal sealed record JsonResult(bool Ok, string Message)
{
    /// <summary>Gives a command the switch <c>-o</c>, unless it has it.</summary>
    public static PbmCommand AddTo(PbmCommand command) => command.Arguments.Any(argument => argument.Switches.Contains("-o"))
        ? command
        : command with { Arguments = [.. command.Arguments, Argument.Output], Handler = run => RunAsync(command, run) };

    private static async Task<CommandResult> RunAsync(PbmCommand command, Invocation run)
    {
        if (run.Output == "table")
            return await command.Handler(run);
        if (run.Output != "json")
            return new CommandResult(false, $"-o {run.Output}: must be table or json");

        // Progress is sent as empty lines. pbm does not print them, but they stop its timeout for the first response.
        var result = await command.InvokeAsync(run with { Progress = _ => run.Progress("") });
        // Sent as progress, so that a failure also reaches standard output.
        run.Progress(Rows.Line(new JsonResult(result.Ok, result.Text), RowFormat.Json));
        return result.Ok ? result with { Text = "" } : result;
    }
}
