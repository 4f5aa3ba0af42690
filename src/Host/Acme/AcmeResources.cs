using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace HaActors.Host.Acme;

/// <summary>The objects that a CA returns (RFC 8555 section 7.1, RFC 9773 section 4.2), with the members that this client uses.</summary>
internal static class AcmeResources
{
    internal sealed record DirectoryUrls(
        string NewNonce, string NewAccount, string NewOrder, string? RenewalInfo = null, DirectoryMeta? Meta = null);

    /// <param name="Profiles">The description of each profile, by its name.</param>
    internal sealed record DirectoryMeta(Dictionary<string, JsonElement>? Profiles = null);

    internal sealed record Account(string Status);

    internal sealed record Order(
        string Status,
        string[] Authorizations,
        [property: JsonPropertyName("finalize")] string FinalizeUrl,
        string? Certificate = null,
        Error? Error = null);

    internal sealed record Authorization(string Status, Identifier Identifier, OfferedChallenge[]? Challenges = null);

    internal sealed record Identifier(string Value);

    internal sealed record OfferedChallenge(string Type, string Url, string Status, string Token = "", Error? Error = null);

    internal sealed record Error(string Type = "", string Detail = "", Error[]? Subproblems = null, Identifier? Identifier = null)
    {
        /// <summary>The detail, followed by the detail for each name (RFC 8555 section 6.7.1).</summary>
        public string Describe() => string.Join(
            "; ", (Subproblems ?? []).Select(each => $"{each.Identifier?.Value}: {each.Detail}".TrimStart(':', ' ')).Prepend(Detail));
    }

    internal sealed record RenewalInfo(RenewalWindow SuggestedWindow);

    internal sealed record RenewalWindow(DateTimeOffset Start, DateTimeOffset End);
}

/// <summary>A successful response from the CA.</summary>
internal sealed record AcmeResponse(string Body, string? Location, TimeSpan? RetryAfter)
{
    public T Deserialize<T>() =>
        (T?)JsonSerializer.Deserialize(Body, typeof(T), AcmeJson.Default) ?? throw new JsonException("The body is null.");
}

/// <summary>An attempt to obtain a certificate has failed. The message is written for the operator.</summary>
internal sealed class AcmeException(string message) : Exception(message)
{
    /// <summary>The last part of the CA's error type, such as <c>badNonce</c>; otherwise empty.</summary>
    public string Type { get; init; } = "";

    /// <summary>True if the failure does not invalidate the order, so the next attempt continues the same order.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The status of the CA's response; null if the failure has another cause.</summary>
    public HttpStatusCode? Status { get; init; }

    public TimeSpan? RetryAfter { get; init; }
}

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true)]
[JsonSerializable(typeof(AcmeResources.DirectoryUrls))]
[JsonSerializable(typeof(AcmeResources.Account))]
[JsonSerializable(typeof(AcmeResources.Order))]
[JsonSerializable(typeof(AcmeResources.Authorization))]
[JsonSerializable(typeof(AcmeResources.RenewalInfo))]
[JsonSerializable(typeof(StoredAcme))]
internal sealed partial class AcmeJson : JsonSerializerContext;
