using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

// Tests a path or a variable within a GuardCondition.
internal sealed partial class TextCondition
{
    private readonly GuardValues? _guard;       // set for a path or URL
    private TextMatcher? _caseless;

    /// <summary>Compares a reading, which may be in lower case.</summary>
    private TextMatcher Caseless =>
        _guard!.Caseless is { } values ? _caseless ??= new TextMatcher(_guard.CaselessTest, values.Value, _buffer) : _normalized;

    // A variable may hold the path, so its normalized form alone must not exempt an unusual spelling.
    private static bool NeedsSentPath(in MessageView message) =>
        message is { Role: TestRole.Exception, Request: { Normalized.Differs: true } request }
        && !request.Normalized.Path.SequenceEqual(request.Path(message.Bytes));

    private bool MatchesVariable(in MessageView message)
    {
        var matches = (message.TryGetVariable(_name, out var value) && _asWritten.Matches(value))
            || (!NeedsSentPath(message) && message.TryGetNormalizedVariable(_name, out var normalized) && _asWritten.Matches(normalized));
        if (message.Role == TestRole.None)
            return matches;
        // One matching value suffices for a guard, and one that does not match ends an exception.
        var isGuard = message.Role == TestRole.Guard;
        var at = 0;
        while (matches != isGuard && message.Disputes is { } disputes && disputes.Values.TryGetNext(_name, ref at, out var other))
            matches = !other.IsEmpty && _asWritten.Matches(other);
        if (matches || isGuard || message.NameKind != NameKind.Alias)
            return matches;
        return MatchesVariable(message.State!.ViewOriginal(isFinal: true) with { Role = TestRole.Exception });
    }

    private bool MatchesInRole(in MessageView message) => message.Role switch
    {
        TestRole.None => MatchesTarget(message),
        TestRole.Exception => IsExempt(message) || IsOriginalExempt(message),
        _ when message.NameKind == NameKind.Router => MatchesOriginal(message),
        _ => IsGuarded(message) || (message.NameKind == NameKind.Fallback && MatchesOriginal(message)),
    };

    private bool IsGuarded(in MessageView message)
    {
        if (!message.Reading.IsEmpty)
            return MatchesReading(message, message.Reading);
        return MatchesTarget(message)
            || (_guard!.Caseless is not null && message.IsForSite && MatchesReading(message, message.NormalizedPath));
    }

    private bool IsExempt(in MessageView message)
    {
        if (message.Reading.IsEmpty)
            return MatchesTarget(message) && MatchesBothForms(message);
        var followsPath = _guard!.FollowsPath || message.ReadingKind is ReadingKind.Alias or ReadingKind.Route;
        return MatchesReading(message, message.Reading) || (followsPath && MatchesTarget(message));
    }

    private bool IsOriginalExempt(in MessageView message) => message.NameKind switch
    {
        // An exception that matches this name too must hold for its readings.
        NameKind.Alias => !MatchesTarget(message) && MatchesOriginal(message),
        NameKind.Fallback or NameKind.Router =>
            _guard!.FollowsPath && (MatchesOriginal(message) || MatchesOriginal(message, isFinal: true)),
        _ => false,
    };

    private bool MatchesOriginal(in MessageView message, bool isFinal = false) =>
        MatchesReading(message, message.State!.ViewOriginal(isFinal).NormalizedPath);

    /// <summary>For a target that matches in one form. Like HAProxy, most routers compare the path as it was sent.</summary>
    private bool MatchesBothForms(in MessageView message)
    {
        var target = message.Normalized;
        if (!target.Differs)
            return true;
        if (message.IsForSite && !_guard!.NamesEscapes && !MatchesReading(message, target.Path))
            return false;
        if (message.IsForSite && target.HasDotSegments)
            return true;
        var sent = _subject == HttpSubject.Path ? message.RawPath : message.RawUrl;
        return MatchesInAnyEscapeCase(sent) || _normalized.Matches(UriNormalizer.WithEscapeCase(sent, _buffer, isUpper: true))
            || (_hasNonAsciiValue && MatchesDecodedLetters(sent));
    }

    private bool MatchesReading(in MessageView message, ReadOnlySpan<byte> path)
    {
        var matcher = message.Role == TestRole.Guard && _guard!.DetectsCapitals ? _normalized : Caseless;
        var text = path;
        if (_subject == HttpSubject.Url)
        {
            var url = new HeadWriter(_buffer);
            url.Add(path);
            url.Add(message.Query);
            text = _buffer.AsSpan(0, url.Length);
        }

        return matcher.Matches(text) || (_hasNonAsciiValue && MatchesDecodedLetters(text));
    }

    /// <summary>What the values of a test mean for the readings of a path. Shared by all loops.</summary>
    private sealed partial class GuardValues
    {
        /// <param name="literals">Normalized.</param>
        public GuardValues(HttpCondition.Text test, byte[][] literals)
        {
            var isRegex = test.Match == HttpMatch.Regex;
            var hasCapitals = isRegex
                ? test.Values.Any(value => value.AsSpan().ContainsAnyInRange('A', 'Z'))
                : literals.Any(value => value.AsSpan().ContainsAnyInRange((byte)'A', (byte)'Z'));
            CaselessTest = test with { IgnoreCase = true };
            Caseless = hasCapitals && !test.IgnoreCase ? new(() => new TextValues(CaselessTest, literals)) : null;
            DetectsCapitals = isRegex && test.Values.Any(value => value.Contains("A-Z") && !value.Contains("a-z"));
            NamesEscapes = test.Values.Any(value => value.Contains('%'));
            FollowsPath = test.Match is HttpMatch.Exact or HttpMatch.Begin || test.Converters.Length > 0 || NamesEscapes
                || (isRegex && test.Values.All(value => value.StartsWith('^') && !InnerWildcard().IsMatch(value)));
        }

        public HttpCondition.Text CaselessTest { get; }

        /// <summary>Null if the values match a path in lower case as they are. Only the guards of sites need it.</summary>
        public Lazy<TextValues>? Caseless { get; }

        /// <summary>True for an expression such as <c>[A-Z]</c>, which would match every path if it ignored case.</summary>
        public bool DetectsCapitals { get; }

        public bool NamesEscapes { get; }

        /// <summary>True if a client cannot make the test match by appending to another path, so that the path alone decides.</summary>
        public bool FollowsPath { get; }

        [GeneratedRegex(@"(?<!\\)\.[*+](?![)?$]*\z)")]
        private static partial Regex InnerWildcard();
    }
}
