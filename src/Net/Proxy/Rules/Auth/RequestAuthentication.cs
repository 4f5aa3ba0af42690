using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Rules.Auth;

/// <summary>
/// The authentication state of a session's current request. A rule that needs a password check or a forward-auth service suspends the
/// request. When the result (verdict) arrives, it is stored here and the rules run again from the start. They cannot continue where they
/// stopped, because all sessions of the loop share one parsed head and one set of rule changes, which other requests overwrite in the
/// meantime. Created for the first request that reaches such a rule, and reused. Used only on the loop's thread.
/// </summary>
internal sealed class RequestAuthentication(Session session)
{
    private const long CheckTimeoutMilliseconds = 30_000;

    private readonly List<AuthResult> _verdicts = [];
    private PooledBuffer _lines;       // the header lines of login services; rented while there are any
    private int _linesLength;
    private PasswordCheck? _check;

    /// <summary>The name that a basic-auth rule has verified, or null.</summary>
    public byte[]? User { get; private set; }

    /// <summary>The forward-auth rule that is waiting for the response of its service, or null.</summary>
    public CompiledRule? AwaitedLogin { get; set; }

    public bool HasVerdicts => _verdicts.Count > 0;

    public bool AwaitsPassword => _check is not null;

    /// <summary>The loop time at which the wait for the password check ends.</summary>
    public long Deadline { get; private set; }

    /// <summary>True if an authentication result has arrived and the rules have not yet run again.</summary>
    public bool CanResume { get; private set; }

    /// <summary>
    /// The number of tracking rules that have already counted this request. They do not count it again when the rules are rerun after
    /// authentication.
    /// </summary>
    public int CountedTracks { get; set; }

    private EventLoop Loop => session.Client.Loop;

    private Span<byte> Lines => _lines.IsRented ? _lines.Span[..Loop.Memory.BufferSize] : default;

    /// <summary>Applies an authentication rule. Returns false if the rule rejects the request or its result is not known yet.</summary>
    public bool TryAuthenticate(CompiledRule rule, scoped in MessageView request, MessageChanges changes)
    {
        var verdict = FindResult(rule);
        if (rule.Action is HttpAction.BasicAuth basic)
        {
            Span<byte> credentials = stackalloc byte[UserList.MaxCredentialsLength];
            User = verdict is { } known ? known.User : basic.Users.FindVerified(credentials[..BasicCredentials.Read(request, credentials)]);
            return User is not null;
        }

        if (verdict is { } granted)
            changes.SetAuthHeaders(Lines[granted.Headers], request);
        return verdict is not null;
    }

    /// <summary>Starts to verify the password for a basic-auth rule that the request has not passed.</summary>
    /// <returns>0 if the check has started, otherwise the status for the client: 401 or 503.</returns>
    public int StartPasswordCheck(CompiledRule rule, scoped in MessageView request)
    {
        Span<byte> credentials = stackalloc byte[UserList.MaxCredentialsLength];
        var length = BasicCredentials.Read(request, credentials);
        return length == 0 || FindResult(rule) is not null
            ? 401
            : TryQueuePasswordCheck((HttpAction.BasicAuth)rule.Action, credentials[..length]) ? 0 : 503;
    }

    /// <summary>Stores the 2xx response of the forward-auth service. Returns false if its headers do not fit.</summary>
    public bool TryStoreAuthResponse(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (!_lines.IsRented)
            _lines = Loop.Memory.RentBuffer();
        var (rule, start) = (AwaitedLogin!, _linesLength);
        var writer = new HeadWriter(Lines[start..]);
        foreach (var name in rule.Login!.CopiedHeaders)
            CopyFields(ref writer, head, bytes, name);
        var cookies = start + writer.Length;
        CopyFields(ref writer, head, bytes, "Set-Cookie"u8);
        if (writer.Overflowed)
            return false;
        _linesLength += writer.Length;
        _verdicts.Add(new AuthResult(rule.Action, null, start..cookies, cookies.._linesLength));
        (AwaitedLogin, CanResume) = (null, true);
        return true;
    }

    /// <summary>Writes the cookies that forward-auth services have set, for example to extend a session.</summary>
    public void WriteCookies(scoped ref HeadWriter writer)
    {
        foreach (var verdict in _verdicts)
            writer.Add(Lines[verdict.Cookies]);
    }

    /// <summary>Prepares for running the rules again.</summary>
    public void Resume() => (CanResume, User) = (false, null);

    /// <summary>Stops waiting for authentication and discards the results. The user name is kept for the log.</summary>
    public void Release()
    {
        _check?.Cancel();
        _verdicts.Clear();
        _lines.Return();
        (_check, _linesLength, AwaitedLogin, CanResume, CountedTracks) = (null, 0, null, false, 0);
    }

    /// <summary>Prepares for the next request.</summary>
    public void Reset()
    {
        Release();
        User = null;
    }

    private bool TryQueuePasswordCheck(HttpAction.BasicAuth action, ReadOnlySpan<byte> credentials)
    {
        // Identify an IPv6 client by its /64, because it can choose any address in that network.
        var address = session.Endpoints.Source.AddressBytes;
        var client = (ushort)StableHash.Compute(address[..Math.Min(address.Length, 8)]);
        var check = new PasswordCheck(
            action.Users, credentials.ToArray(), client,
            (done, user) => Loop.PostUnlessStopped(_ => OnPasswordChecked(done, action, user)));
        if (!PasswordVerifier.Shared.TryAdd(check))
            return false;
        (_check, Deadline) = (check, Loop.Now + CheckTimeoutMilliseconds);
        return true;
    }

    private void OnPasswordChecked(PasswordCheck check, HttpAction action, byte[]? user)
    {
        // The request may have ended, and the session may belong to another client by now.
        if (check != _check)
            return;
        _verdicts.Add(new AuthResult(action, user, default, default));
        (_check, CanResume) = (null, true);
        session.ScheduleResume();
    }

    private AuthResult? FindResult(CompiledRule rule)
    {
        foreach (var verdict in _verdicts)
        {
            if (ReferenceEquals(verdict.Action, rule.Action))
                return verdict;
        }

        return null;
    }

    private static void CopyFields(scoped ref HeadWriter writer, ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name))
                writer.AddField(name, head.GetValue(bytes, field));
        }
    }

    /// <param name="User">For basic-auth: the user's name, or null if the password is wrong.</param>
    /// <param name="Headers">For forward-auth: the range of <see cref="Lines"/> that is added to the request.</param>
    /// <param name="Cookies">For forward-auth: the range that is added to the response.</param>
    private readonly record struct AuthResult(HttpAction Action, byte[]? User, Range Headers, Range Cookies);
}
