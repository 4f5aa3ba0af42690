using System.Text.Json.Serialization;

namespace HaActors.PbmProtocol;

/// <summary>
/// A message between pbm and a node, one JSON object per frame. The client sends one GetPalettes or RunCommand at a time. The node responds
/// with Palettes, or with Answer messages of which the last has <c>Final</c> set. Property names are sent as JSON keys, so renaming one
/// changes the protocol.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(GetPalettes), "get-palettes")]
[JsonDerivedType(typeof(Palettes), "palettes")]
[JsonDerivedType(typeof(RunCommand), "run")]
[JsonDerivedType(typeof(UpgradeNode), "upgrade")]
[JsonDerivedType(typeof(UpgradeCluster), "upgrade-cluster")]
[JsonDerivedType(typeof(PreviewUpgrade), "preview-upgrade")]
[JsonDerivedType(typeof(ReviewLibraries), "review-libraries")]
[JsonDerivedType(typeof(LibraryState), "library-state")]
[JsonDerivedType(typeof(Answer), "answer")]
public abstract record WireMessage;

/// <summary>Requests the list of commands.</summary>
public sealed record GetPalettes : WireMessage;

/// <summary>The response to <see cref="GetPalettes"/>.</summary>
public sealed record Palettes(IReadOnlyList<PaletteHelp> Items) : WireMessage;

/// <summary>Runs one command.</summary>
/// <param name="Arguments">Alternating switches and values.</param>
public sealed record RunCommand(string Palette, string Command, IReadOnlyList<string> Arguments) : WireMessage
{
    /// <summary>The client's working directory, against which the node resolves relative file names in arguments.</summary>
    public string WorkingDirectory { get; init; } = "";

    /// <summary>True if the client runs on a terminal, where it asks the question of a <see cref="Confirmation"/>.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>Asks for <see cref="Answer.Table"/>.</summary>
    public bool WantsTable { get; init; }
}

/// <summary>
/// Makes the node execute another program. It is not a command, so that no other interface offers it. The response is that of a
/// <see cref="RunCommand"/>, and the program that runs afterwards sends its last part.
/// </summary>
/// <param name="Program">The absolute path of the program, followed by the arguments that precede its subcommand.</param>
public record UpgradeNode(IReadOnlyList<string> Program) : WireMessage;

/// <summary>Upgrades the other members first.</summary>
/// <param name="Release">The version and commit of the program, which is all that the other members receive.</param>
public record UpgradeCluster(IReadOnlyList<string> Program, string Release) : UpgradeNode(Program);

/// <summary>Only tests the program on all members.</summary>
public sealed record PreviewUpgrade(IReadOnlyList<string> Program, string Release) : UpgradeCluster(Program, Release);

/// <summary>
/// Limits the life of the old workers that map a replaced library. The response is <see cref="LibraryState"/>, or a failed
/// <see cref="Answer"/>.
/// </summary>
/// <param name="Processes">The IDs of the processes that map one. The node lacks the capability to inspect its workers.</param>
public sealed record ReviewLibraries(IReadOnlyList<int> Processes) : WireMessage;

/// <summary>The response to <see cref="ReviewLibraries"/>.</summary>
/// <param name="IsOutdated">True if the node or its current worker maps a replaced library.</param>
/// <param name="IsBlocked">True if the configuration or the installation has made an upgrade fail since the previous review.</param>
/// <param name="OldWorkers">The number of old workers that map one.</param>
public sealed record LibraryState(bool IsOutdated, bool IsBlocked, int OldWorkers) : WireMessage;

/// <summary>A part of the response to <see cref="RunCommand"/>.</summary>
public sealed record Answer(string Text, bool Final, AnswerKind Kind) : WireMessage
{
    /// <summary>Text that the client prints on standard error without changing the exit status. Older clients ignore it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }

    /// <summary>Set in the last part of a refusal that the operator can overrule. Older clients ignore it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Confirmation? Confirmation { get; init; }

    /// <summary>True if the command found nothing to change. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsUnchanged { get; init; }

    /// <summary>Replaces the exit status of a failure. Older clients ignore it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExitStatus { get; init; }

    /// <summary>The cells of the text, if it is a table and the client has asked for them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TextTable? Table { get; init; }
}

/// <summary>A question for the operator. If the reply is yes, the client repeats the command with further arguments.</summary>
/// <param name="Arguments">Alternating switches and values, which replace the same switches of the command.</param>
public sealed record Confirmation(string Question, IReadOnlyList<string> Arguments);

/// <summary>Determines the client's output stream and exit status.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<AnswerKind>))]
public enum AnswerKind
{
    Output,
    Failed,

    /// <summary>The command did not run because its name or switches are wrong.</summary>
    Usage,
}

/// <summary>A group of commands, selected by the first word of a command line.</summary>
public sealed record PaletteHelp(string Name, IReadOnlyList<CommandHelp> Commands);

/// <summary>Describes a command for help, completion and validation.</summary>
public sealed record CommandHelp(string Name, string Description, IReadOnlyList<ArgumentHelp> Arguments);

/// <summary>Describes an argument of a command.</summary>
/// <param name="Values">The values that tab completion offers. The first is the default.</param>
public sealed record ArgumentHelp(
    string Name, string Description, IReadOnlyList<string> Switches, bool Mandatory, bool Multiple, IReadOnlyList<string> Values)
{
    /// <summary>True if this optional argument can be given by position, as mandatory arguments can.</summary>
    public bool Positional { get; init; }
}
