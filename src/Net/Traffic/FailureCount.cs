namespace HaActors.Net.Traffic;

/// <summary>
/// The number of failures of one kind since failures were last collected, with the ID, method and path of the latest failed request.
/// </summary>
public sealed record FailureCount(FailureKind Kind, long Count, string RequestId, string Request);
