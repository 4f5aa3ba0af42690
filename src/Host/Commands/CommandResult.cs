namespace HaActors.Host.Commands;

/// <summary>The result of a management command.</summary>
/// <param name="Ok">False if the command was rejected or failed; <paramref name="Text"/> then has the reason.</param>
public sealed record CommandResult(bool Ok, string Text);
