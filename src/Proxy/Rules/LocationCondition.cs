using System.Buffers;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Tests the countries or autonomous systems of <c>allow</c> or <c>deny</c>.</summary>
internal sealed class LocationCondition(HttpCondition.Location test, GeoIpLookup lookup) : CompiledCondition
{
    // RFC 8555 section 8.3: at least 128 bits in base64url.
    private const int MinTokenLength = 22;

    private static readonly SearchValues<byte> TokenCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"u8);

    private readonly uint[] _values = [.. test.Values.Order()];

    // The systems in an allow list are the operator's own, like its networks.
    private readonly bool _exemptsValidation = test.Kind == GeoIpKinds.Country || !test.Admits;

    private static ReadOnlySpan<byte> ChallengePath => "/.well-known/acme-challenge/"u8;

    public override bool Evaluate(in MessageView message) => _exemptsValidation && IsValidation(message)
        ? test.Admits
        : _values.AsSpan().BinarySearch(lookup.Find(test.Kind, message)) >= 0;

    /// <summary>A CA validates from several countries. Only the challenges of a server's own ACME client get here.</summary>
    private static bool IsValidation(in MessageView message) => message.Request is { Method: RequestMethod.Get } request
        && request.Url(message.Bytes) is var url && url.Length >= ChallengePath.Length + MinTokenLength && url.StartsWith(ChallengePath)
        && !url[ChallengePath.Length..].ContainsAnyExcept(TokenCharacters);
}
