using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Host.Commands;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace HaActors.Host.Admin.Api;

/// <summary>The response to a request that changes state.</summary>
/// <param name="Changed">False if the requested state was already in effect.</param>
/// <param name="Progress">The lines that pbm prints before the result.</param>
/// <param name="Unreached">The nodes that may be serving clients and have not confirmed the change.</param>
internal sealed record ChangeResponse(bool Changed, string Message, string[] Progress, string[] Unreached)
{
    /// <inheritdoc cref="Commands.CommandResult.Differs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Differs { get; init; }

    /// <summary>The lines of <see cref="Commands.CommandResult.Warning"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Warnings { get; init; }

    /// <inheritdoc cref="CommandResult.Verdict"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Verdict { get; init; }

    /// <inheritdoc cref="CommandResult.Canary"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CanaryReport? Canary { get; init; }
}

/// <summary>An error in the format of RFC 9457.</summary>
internal sealed record ProblemResponse(string Type, string Title, int Status, string Detail, string[] Progress)
{
    public const string ContentType = "application/problem+json";

    /// <inheritdoc cref="CommandResult.Verdict"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Verdict { get; init; }

    /// <inheritdoc cref="CommandResult.Canary"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CanaryReport? Canary { get; init; }
}

/// <summary>Ends a request with a <see cref="ProblemResponse"/>.</summary>
internal sealed class ApiException(int status, string detail, params string[] progress) : Exception(detail)
{
    /// <summary>The failed command, if one has run.</summary>
    public CommandResult? Result { get; init; }

    public ProblemResponse Problem => new("about:blank", ReasonPhrases.GetReasonPhrase(status), status, Message, progress)
    {
        Verdict = Result?.Verdict,
        Canary = Result?.Canary,
    };
}

internal static class ApiResponses
{
    public const string ContentType = "application/json";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static Task SendAsync<T>(this HttpResponse response, T value) => response.WriteAsJsonAsync(value, Json, ContentType);

    public static Task SendProblemAsync(this HttpResponse response, ApiException error)
    {
        response.StatusCode = error.Problem.Status;
        return response.WriteAsJsonAsync(error.Problem, Json, ProblemResponse.ContentType);
    }
}
