using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Management;

/// <summary>An argument of a management command.</summary>
/// <param name="Name">The argument's name. For the names vip, node, backend and server, pbm offers existing objects as completions.</param>
/// <param name="Switches">All spellings, with their dashes.</param>
internal sealed record Argument(string Name, string Description, params string[] Switches)
{
    public static readonly Argument Output =
        new("output", "Output format; wide has all columns.", "-o", "-O") { Values = ["table", "wide", "json"] };

    public static readonly Argument EntryName =
        new("name", "Only this site, service, frontend or backend.", "-name") { IsPositional = true };

    public bool IsRequired { get; init; }

    /// <summary>True if the switch may be given several times. See <see cref="Invocation.Repeated"/>.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>True if pbm accepts this optional argument by position, without its switch, like a required argument.</summary>
    public bool IsPositional { get; init; }

    /// <summary>
    /// The values that pbm suggests for completion. The first is the default. If the list is empty, the default is an empty string.
    /// </summary>
    public string[] Values { get; init; } = [];

    /// <summary>True if help and completion omit the argument, because only other commands use it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>True if the argument takes "yes" or "no", which is a boolean in JSON.</summary>
    public bool IsFlag => Values is ["yes", "no"] or ["no", "yes"];

    /// <summary>The placeholder of the value in the help.</summary>
    public string ValueName => Name switch
    {
        "timeout" or "expires" or "time" or "for" or "step-time" => "DURATION",
        "last" or "count" or "weight" or "maxconn" or "wait-for-nodes" or "min-requests" => "NUMBER",
        "max-slowdown" => "FACTOR",
        "to" or "if-revision" or "keep" => "REVISION",
        "lose" or "drain" or "join" => "NODE",
        "host" or "client" => "ADDRESS",
        "content" or "comment" or "reason" => "TEXT",
        "since" => "TIME",
        "about" => "NAME",
        "into" or "publish" => "PATH",
        _ => Values.Length > 1 ? string.Join('|', Values) : Name.ToUpperInvariant(),
    };

    /// <summary>An argument with the switch -NAME, which can be abbreviated to its first letter.</summary>
    public static Argument WithShortSwitch(string name, string description) =>
        new(name, description, $"-{name}", $"-{name[0]}", $"-{char.ToUpperInvariant(name[0])}");

    /// <summary>A required argument with the switches of <see cref="WithShortSwitch"/>.</summary>
    public static Argument Required(string name, string description) => WithShortSwitch(name, description) with { IsRequired = true };

    /// <summary>An optional argument with the single switch -NAME.</summary>
    public static Argument Optional(string name, string description, params string[] values) =>
        new(name, description, $"-{name}") { Values = values };

    public ArgumentHelp ToHelp() => new(Name, Description, Switches, IsRequired, IsRepeatable, Values) { Positional = IsPositional };
}
