namespace HaActors.Net.Model;

/// <summary>One step of <c>server canary</c>.</summary>
/// <param name="Run">Identifies the command.</param>
/// <param name="Percent">The canaries' share of the new clients, 1-99. It rises with each step.</param>
public sealed record CanaryShare(string Run, int Percent);
