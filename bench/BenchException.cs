namespace HaActors.Bench;

/// <summary>Thrown when a benchmark cannot continue or its measurement is invalid. The message is shown to the user.</summary>
internal sealed class BenchException(string message) : Exception(message);
