namespace Petabridge.Cmd;

/// <summary>One part of the response to a command. A response consists of any number of parts followed by a final one.</summary>
public class CommandResponse
{
    public CommandResponse(string msg, bool final = true)
    {
        Msg = msg;
        Final = final;
    }

    /// <summary>Text for the client's standard output; an empty one prints nothing.</summary>
    internal string Msg { get; }

    /// <summary>True for the last part.</summary>
    internal bool Final { get; }
}

/// <summary>Reports that the command failed. The client prints it on standard error and exits with status 1.</summary>
public sealed class ErroredCommandResponse(string msg, bool final = true) : CommandResponse(msg, final);
