using HaActors.Net.Traffic;

namespace HaActors.Proxy.Pipeline;

/// <summary>Why the proxy has not done what a request needed, where the status alone does not explain that to the operator.</summary>
/// <param name="Message">Sentences, which end with the change that would allow the request.</param>
internal sealed record Refusal(RefusalKind Kind, string Message)
{
    public static readonly Refusal NoSpace = new(
        RefusalKind.NoSpace,
        "The request's body fits neither into memory nor into a temporary file. Free space in the node's state folder, "
        + "or stream uploads with buffer-requests = off.");
}
