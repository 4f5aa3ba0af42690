using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Config.Values;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// Converts one criterion and its patterns, from a named or anonymous ACL, into a formula over HaActors ACLs (HAProxy manual, section 7.3).
/// </summary>
/// <param name="backend">The backend that owns the ACLs; empty for a frontend.</param>
/// <param name="isResponse">True if the ACLs test responses rather than requests.</param>
internal sealed class AclCriterionImport(FrontendFacts facts, string backend, bool isResponse)
{
    /// <summary>Holds the method for response rules, which cannot read the request.</summary>
    public const string MethodVariable = "capture.method";

    private static readonly string[] MatchSuffixes = ["beg", "end", "sub", "reg", "dir", "dom", "len"];

    // The name prefixes of HAProxy sample fetches that describe the target of a request or the state of the proxy. Any other fetch is
    // assumed to possibly identify the client.
    private static readonly string[] RoutingPrefixes =
    [
        "path", "base", "method", "dst", "rand", "nbsrv", "be_", "fe_", "srv_", "queue", "avg_queue", "connslots", "req.len", "req.ssl_",
        "req.ver", "req.proto_http", "req.payload", "payload", "ssl_fc_sni", "ssl_fc_alpn", "ssl_fc_npn", "so_",
    ];

    // The HAProxy sample fetches that read an HTTP request. Each entry is the part of a fetch's name before the first underscore.
    private static readonly string[] HttpFetches =
        ["path", "pathq", "url", "urlp", "query", "method", "base", "hdr", "fhdr", "cook", "http", "req.ver", "req.body"];

    private static readonly string[] IntegerFetches =
    [
        "dst_port", "int", "ssl_c_verify", "status", "nbsrv", "hdr_cnt", "cook_cnt", "src_port",
        "fhdr_cnt", "hdr_val", "req.len", "req.ssl_hello_type",
    ];

    /// <summary>
    /// True if the condition is used for access control. Such a condition is treated as untranslatable if it tests a value that HAProxy
    /// modifies with a rule that could not be imported.
    /// </summary>
    public bool IsGuard { get; init; }

    /// <summary>Like <see cref="IsGuard"/>, for routes and redirects. Applies only to <see cref="StaleSample.IsMarker"/>.</summary>
    public bool IsRoute { get; init; }

    /// <summary>
    /// A callback that returns the formula to use for <c>http_auth</c> when the named users have hashed passwords. Null if such a test
    /// cannot be translated here.
    /// </summary>
    public Func<string, ImportedUser[], Formula>? HashedLogin { get; init; }

    public ListImport Lists => facts.Lists;

    /// <param name="name">The ACL name; empty for an anonymous ACL.</param>
    /// <param name="words">The words after the name.</param>
    public Formula Read(string name, ImmutableArray<string> words, Statement at)
    {
        var sourceText = ImportSecrets.Hide(words, ..);
        if (at.HasParseError || words.IsEmpty || Sample.Parse(words[0]) is not { } sample)
            return new Formula.Unknown(sourceText, IdentifiesClient: true) { Reason = "the ACL cannot be parsed" };
        ImportFile.CheckDepth(sample.Converters.Length, at);
        var patterns = AclPatterns.Read(words.AsSpan()[1..]);
        if (patterns.Files.FirstOrDefault(file => facts.Lists.TryRead(file.Name) is null) is { } unreadable)
        {
            var reason = $"{unreadable.Name} cannot be read on this machine";
            return new Formula.Unknown(sourceText, IdentifiesClient: true) { Reason = reason, Cause = BlockerCause.UnreadableFile };
        }

        var (fetch, kind) = SplitMatchSuffix(sample.Fetch);
        sample = sample with { Fetch = fetch };
        if (!facts.IsHttp && HttpFetches.Contains(fetch.Name.Split('_')[0]))
            return TryTranslateFirstRequest(name, words, fetch, at) ?? ApproximateHttpTest(sourceText, at);
        var match = patterns.Match
            ?? kind
                ?? (sample.IsAddress
                    ? "ip"
                    : IntegerFetches.Contains(fetch.Name) ? "int" : patterns.IsEmpty ? "bool" : "str");
        var unknown = new Formula.Unknown(sourceText, IdentifiesClient(fetch) || sample.Converters.Any(VerifiesSignature));
        if (!facts.IsHttp && fetch.Name == "req.proto_http")
        {
            const string Reason = "detecting HTTP needs inspect-delay and a tcp-request content rule";
            return facts.InspectsContent && words.Length == 1 && sample.Converters.IsEmpty
                ? CreateHttpTest(at)
                : unknown with { Reason = Reason, Cause = BlockerCause.NeedsModeHttp };
        }

        if (fetch.Name == "var" && facts.Variables.BlameScript(fetch[0]) is { } script)
            return unknown with { Reason = script, Cause = BlockerCause.VariableOfScript };
        var isStale = StaleSample.PartsReadBy(fetch).Where(facts.StaleSamples.Contains)
            .Any(part => IsGuard || part == StaleSample.Source || (IsRoute && StaleSample.IsMarker(part)));
        var files = words.Where((_, i) => i > 0 && words[i - 1] == "-f").Concat(sample.Converters.Select(converter => converter[0]));
        if (isStale || files.Any(facts.Variables.IsModified))
            return unknown with { Reason = "the condition depends on a rule that is not imported" };
        if (fetch.Name == "var" && facts.Variables.ExplainUnset(fetch[0]) is { } unset)
            return unknown with { Reason = unset };
        if (IsGuard && words[0].Split(',')[0] == StaleSample.OriginalUri && facts.StaleSamples.Contains(StaleSample.OriginalUri))
            return unknown with { Reason = "the original URI is not available after the path is rewritten" };
        if (ReadsOtherMessage(words[0], fetch))
        {
            return unknown with
            {
                Reason = $"this test reads the {(isResponse ? "request" : "response")}, so it never matches here in HAProxy",
                NeverMatches = true,
            };
        }

        if (isResponse && words[0].StartsWith("req.", StringComparison.Ordinal))
            return unknown;
        if (isResponse && words[0] == "method" && patterns.Files.IsEmpty)
        {
            return new SampleLocation($"var({MethodVariable})").ToAclLines(match, facts.Lists.Copy(patterns)) is { } methodLines
                ? Formula.AclTest.Create(name, methodLines, at)
                : unknown;
        }

        if (facts.InspectsContent && fetch.Name is "req.payload" or "payload")
        {
            facts.Lists.ReportCopies(patterns, at, "payload tests cannot read files");
            return PayloadImport.TryTranslate(sample, patterns.Match, facts.Lists.Copy(patterns)) is { } payload
                ? Formula.AclTest.Create(name, [payload], at)
                : unknown;
        }

        if (facts.InspectsContent && sample is { Fetch.Name: "req.ssl_ver", Converters: [] } && patterns.Files.IsEmpty)
            return SslVersionImport.TryTranslate(patterns, at) ?? unknown;

        // A connection without TLS has no TLS samples, so no test of them matches.
        if (facts.HasTlsSibling && fetch.Name.Split('_') is ["ssl", "fc" or "c", _, ..] && facts.GetConstant(fetch, backend) is null)
            return Formula.False;
        if (sample.Converters is [.. var before, { Arguments: [var keys] } map] && ListImport.IsMap(map) && match == "found"
            && facts.Lists.TryRead(keys) is not null)
        {
            sample = sample with { Converters = [.. before] };
            match = MatchMethodOfMap(map.Name);
            patterns = new AclPatterns(match, [], [new AclFile(keys, IgnoresCase: false, IsMap: true)]);
        }

        facts.Lists.ReportTrailingSpaces(patterns, match, at);
        if (fetch.Name == "hdr" && sample.Converters.IsEmpty && match is "str" or "beg" or "end" or "sub" or "dir" or "dom")
            facts.Lists.ReportCommas(patterns, at);
        string? whyCopied = null;
        var usesFiles = !patterns.Files.IsEmpty || sample.Converters.Any(ListImport.IsMap);
        // The files may change at run time, so a test of a known text must not be evaluated now.
        var atRunTime = match == "int" ? sample : sample with { Fetch = facts.ToFixedText(fetch, backend) ?? fetch };
        var formula = usesFiles && facts.Lists.TryKeepFiles(atRunTime, match, patterns, facts, out whyCopied) is { } kept
            ? Formula.AclTest.Create(name, kept, at)
            : TranslateValues();
        if (fetch is not { Name: "hdr" or "hdr_ip", Arguments: [var header, _] }
            || header.Equals("host", StringComparison.OrdinalIgnoreCase))
        {
            return formula;
        }

        // A HaActors ACL tests every header with the given name, so a test of the value at a certain position is exact only if the request
        // has that header once.
        var isSingle =
            Formula.AclTest.Create(
                "", [new AclLine($"{(SampleLocation.IsListHeader(header) ? "f" : "")}hdr-cnt({header})", false, ["1"])], at);
        return Formula.And(formula, Formula.Or(isSingle, unknown with { Reason = "not supported for requests that repeat the header" }));

        Formula TranslateValues()
        {
            var all = facts.Lists.Copy(patterns);
            if (match == "reg")
                all = [.. all.Select(pattern => pattern with { Text = PosixClasses.Expand(pattern.Text) })];
            if (sample is { Fetch.Name: "src", Converters: [] } && match == "ip" && !words.Contains("-n")
                && ResolveHostNames(ref all, at) is { } unresolved)
            {
                return unknown with { Reason = $"{unresolved} cannot be resolved on this machine. Replace the name by its address" };
            }

            var translated = TryTranslate(sample, match, all, lines => Formula.AclTest.Create(name, lines, at));
            if (translated is null && facts.Rates.ExplainUnsupported(fetch, backend.Length > 0 ? backend : facts.Name) is { } why)
                return unknown with { Reason = why };
            if (translated is null)
                return match == "reg" ? ListImport.BlameExpressions(patterns, unknown) : unknown;
            facts.Lists.ReportCopies(patterns, at, whyCopied);
            return translated;
        }
    }

    /// <summary>Replaces host names by their addresses. Returns the first pattern that cannot be resolved, or null on success.</summary>
    private string? ResolveHostNames(ref ImmutableArray<AclPattern> patterns, Statement at)
    {
        var resolved = ImmutableArray.CreateBuilder<AclPattern>(patterns.Length);
        foreach (var pattern in patterns)
        {
            if (facts.HostNames.TryResolveSource(pattern.Text, at) is not { } network)
                return pattern.Text;
            resolved.Add(pattern with { Text = network });
        }

        patterns = resolved.MoveToImmutable();
        return null;
    }

    private static Formula CreateHttpTest(Statement at) => Formula.AclTest.Create("", [new AclLine("req-http", false, [])], at);

    /// <summary>Translates an HTTP test in mode tcp, where it reads the first request. Returns null if no single ACL is exact.</summary>
    private Formula? TryTranslateFirstRequest(string name, ImmutableArray<string> words, SampleCall fetch, Statement at)
    {
        // Conditions cannot read a CONNECT request or an absolute URI.
        if (!facts.InspectsContent || words.Contains("CONNECT", StringComparer.OrdinalIgnoreCase)
            || (fetch.Name == "url" && words.Any(word => word.Contains("://", StringComparison.Ordinal))))
        {
            return null;
        }

        var http = new AclCriterionImport(facts with { IsHttp = true }, backend, isResponse) { IsGuard = IsGuard };
        return http.Read(name, words, at) is Formula.AclTest { Acl.Lines: var lines }
            ? Formula.AclTest.Create(
                name, [.. lines.Select(line => line with { Criterion = ConditionTable.FirstRequestPrefix + line.Criterion })], at)
            : null;
    }

    /// <summary>
    /// Approximates an HTTP test in mode tcp that cannot be translated, so that it fails closed. The exception is TLS passthrough, where
    /// the test never matches in HAProxy either.
    /// </summary>
    private Formula ApproximateHttpTest(string sourceText, Statement at)
    {
        var unknown = new Formula.Unknown(sourceText, IdentifiesClient: true)
        {
            Reason = "this condition needs mode http",
            Cause = BlockerCause.NeedsModeHttp,
        };
        return facts.IsTls == false
            ? Formula.And(Formula.Not(Formula.AclTest.Create("", [new AclLine("ssl-hello", false, [])], at)), unknown)
            : unknown;
    }

    /// <summary>
    /// True if a response rule tests the request, or a request rule tests the response. In an ACL, <c>hdr</c> always means the request's
    /// header. Only the method and captured values remain available to response rules.
    /// </summary>
    /// <param name="written">The criterion as it is in the file.</param>
    private bool ReadsOtherMessage(string written, SampleCall fetch) =>
        written.StartsWith("res.", StringComparison.Ordinal) || written.StartsWith("shdr", StringComparison.Ordinal)
            ? !isResponse
            : isResponse && fetch.Name != "method" && !written.StartsWith("capture.", StringComparison.Ordinal)
                && HttpFetches.Contains(fetch.Name.Split('_')[0]);

    /// <summary>Splits a name such as <c>hdr_beg</c> into the fetch and the match method.</summary>
    private static (SampleCall Fetch, string? Kind) SplitMatchSuffix(SampleCall fetch) =>
        fetch.Name != "wait_end" && fetch.Name.LastIndexOf('_') is > 0 and var at && MatchSuffixes.Contains(fetch.Name[(at + 1)..])
            ? (Sample.Parse(fetch.Name[..at])!.Fetch with { Arguments = fetch.Arguments }, fetch.Name[(at + 1)..])
            : (fetch, null);

    /// <summary>True if the criterion tests the client's identity, and so is used for access control.</summary>
    private static bool IdentifiesClient(SampleCall fetch) =>
        !(fetch.Name == "url" || (fetch.Name == "hdr" && fetch[0].Equals("host", StringComparison.OrdinalIgnoreCase))
            || Array.Exists(RoutingPrefixes, start => fetch.Name.StartsWith(start, StringComparison.Ordinal)));

    private static bool VerifiesSignature(SampleCall converter) => converter.Name.Split('_')[0] is "jwt" or "hmac" or "secure";

    /// <summary>Translates a test to a formula. Returns null if no HaActors ACL can express the test.</summary>
    private Formula? TryTranslate(
        Sample sample, string match, ImmutableArray<AclPattern> patterns, Func<ImmutableArray<AclLine>, Formula> test)
    {
        var (fetch, converters) = (sample.Fetch, sample.Converters);
        if (facts.GetConstant(fetch, backend) is { } constant)
        {
            return (converters.IsEmpty || converters is [{ Name: "not" }])
                && ConstantMatcher.Evaluate(constant, match, patterns) is { } holds
                ? ToConstant(holds == converters.IsEmpty)
                : null;
        }

        // No valid message has a header with an invalid name.
        if (fetch is { Name: "hdr" or "fhdr" or "hdr_ip", Arguments: [{ Length: > 0 } header] } && !HttpNames.IsToken(header))
            return Formula.False;

        if (converters is [.. var before, { Name: "not" }])
            return TryTranslate(sample with { Converters = [.. before] }, match, patterns, test) is { } inner ? Formula.Not(inner) : null;

        ImmutableArray<string> values = [.. patterns.Select(pattern => pattern.Text)];
        if (facts.Rates.ToAclCriterion(fetch, backend.Length > 0 ? backend : facts.Name, facts.IsHttp) is { } rate)
        {
            return converters.IsEmpty && values is [var comparison, var number] && int.TryParse(number, out var limit)
                ? TranslateRate(rate, comparison, limit, test)
                : null;
        }

        if (converters.IsEmpty && match is "str" or "int" or "bool"
            && facts.Rates.GeneralCounters.TryEvaluate(fetch, values, backend.Length > 0 ? backend : facts.Name) is { } counter)
        {
            return counter;
        }

        // HAProxy strips the delimiters from such a pattern, and an empty pattern never matches.
        if (match == "dir" && values.Contains("/"))
        {
            var others = patterns.RemoveAll(pattern => pattern.Text == "/");
            return others.IsEmpty ? Formula.False : TryTranslate(sample, match, others, test);
        }

        var isNumber = match == "int" && converters.IsEmpty && !values.IsEmpty;
        switch (fetch.Name)
        {
            case "src" when match == "ip" && converters.IsEmpty && !patterns.IsEmpty:
                return values.Select(ImportNetworks.TryNormalize).ToArray() is var networks && !networks.Contains(null)
                    ? test([new AclLine("src", false, [.. networks!])])
                    : null;
            case "status" when isResponse && isNumber:
                return TranslateNumber("status", 100, 999, values, test);
            case "stopping" when match == "bool" && converters.IsEmpty:
                return test([new AclLine("stopping", false, [])]);
            case "nbsrv" when match is "int" or "bool" && converters.IsEmpty:
                return TranslateServerCount(fetch, values, test);
            case "hdr_cnt" or "fhdr_cnt" when isNumber && fetch.Arguments.Length == 1:
                return TranslateNumber($"{fetch.Name.Replace('_', '-')}({fetch[0]})", 0, ushort.MaxValue, values, test);
            case "hdr_val" when isNumber && fetch.Arguments.Length == 1:
                return HeaderNumberImport.TryTranslate($"hdr-val({fetch[0]})", values) is { } numbers ? test(numbers) : null;

            // In mode tcp, SNI and ALPN come from the ClientHello. A large ClientHello cannot be inspected, so access-control conditions
            // must not rely on these values.
            case "ssl_fc_sni" when facts is { IsHttp: false, IsTls: true } && !IsGuard && converters.IsEmpty:
                return TranslateText(new SampleLocation("sni"), match, patterns, test);
            case "ssl_fc_alpn" when facts is { IsHttp: false, IsTls: true } && !IsGuard && converters.IsEmpty && match != "bool":
                return TranslateNegotiatedProtocol(match, patterns, test);
            case "cook_cnt" when isNumber && fetch.Arguments.Length == 1:
                var exists = TryTranslate(new Sample(fetch with { Name = "cook" }, []), "found", [], test);
                return exists is null ? null : TranslateZeroTest(values, exists);

            // These fetches read the payload, which is decrypted if the frontend terminates TLS.
            case "req.len" or "req.ssl_hello_type" or "req.ssl_sni" or "req.ssl_alpn" when facts.IsHttp || facts.IsTls == true:
                return null;
            case "req.len" when isNumber:
                return TranslateZeroTest(values, test([new AclLine("req-content", false, [])]));
            case "req.ssl_hello_type" when isNumber && values is ["1"] or ["eq", "1"]:
                return test([new AclLine("ssl-hello", false, [])]);
            case "http_auth" or "http_auth_group" when converters.IsEmpty && match == (fetch.Name == "http_auth" ? "bool" : "str"):
                return TranslateHttpAuth(fetch, values, test);
            case "ssl_fc" when match == "bool" && converters.IsEmpty:
                return test([new AclLine("ssl-fc", false, [])]);
            // These would become regular expressions that assume a text without line breaks.
            case "ssl_c_s_dn" when match is "dir" or "dom" or "len" or "ip" || converters.Any(converter => converter.Name == "url_dec"):
                return null;
            case "dst_port" when isNumber:
                return TranslateNumber("dst-port", 1, ushort.MaxValue, values, test);
            case "capture.req.hdr" when isResponse && converters.IsEmpty && facts.CaptureVariableOf(fetch) is { } variable:
                return TranslateText(new SampleLocation($"var({variable})"), match, patterns, test);
            case "var" when isResponse && fetch[0].StartsWith("req.", StringComparison.Ordinal):
            case "var" when !facts.Variables.IsAvailable(fetch[0]) || fetch.Arguments.Length > 1:
                return null;
            case "var" when match == "bool" && converters.IsEmpty:
                return test([new AclLine($"var-reg({fetch[0]})", false, ["^-?0*[1-9]"])]);
            case "base" when match is "str" or "beg" && converters.IsEmpty && values.All(value => value.IndexOf('/') > 0):
                return Formula.Or(patterns.Select(pattern => Formula.And(
                    test([new AclLine("hdr(host)", pattern.IgnoresCase, [pattern.Text.Split('/')[0]])]),
                    test(
                        [
                            new AclLine(
                                match == "beg" ? "path-beg" : "path", pattern.IgnoresCase, [pattern.Text[pattern.Text.IndexOf('/')..]]),
                        ]))));
            case var _ when match == "int":
                return facts.Lists.TryCompareIntegers(sample, values, facts) is { } integers ? test(integers) : null;
            // These need a converter that reads the address.
            case var _ when match == "ip" || fetch.Name == "hdr_ip":
                var inline = new AclPatterns(match, patterns, []);
                return facts.Lists.TryKeepFiles(sample, match, inline, facts, out _) is { } converted ? test(converted) : null;
            default:
                return TextSample.TryLocate(sample, facts.IsHttp, ref patterns) is { } shape
                    ? TranslateText(shape, match, patterns, test)
                    : null;
        }
    }

    private static Formula? TranslateText(
        SampleLocation shape, string match, ImmutableArray<AclPattern> patterns, Func<ImmutableArray<AclLine>, Formula> test) =>
        match == "found" && shape is { Subject: "path" or "url" or "method", Begin: "^" }
            ? Formula.True
            : shape.ToAclLines(match, patterns) is { } lines ? test(lines) : null;

    /// <summary>
    /// Translates a test of the negotiated ALPN protocol. The handshake selects the first protocol on the <c>bind</c> line that the client
    /// also offers.
    /// </summary>
    private Formula? TranslateNegotiatedProtocol(
        string match, ImmutableArray<AclPattern> patterns, Func<ImmutableArray<AclLine>, Formula> test)
    {
        var (selected, offersEarlier) = (Formula.False, Formula.False);
        foreach (var protocol in facts.Protocols)
        {
            if (ConstantMatcher.Evaluate(protocol, match, patterns) is not { } matches)
                return null;
            var offers = test([new AclLine("alpn", false, [protocol])]);
            if (matches)
                selected = Formula.Or(selected, Formula.And(offers, Formula.Not(offersEarlier)));
            else
                offersEarlier = Formula.Or(offersEarlier, offers);
        }

        return selected;
    }

    private static Formula? TranslateRate(string criterion, string comparison, int limit, Func<ImmutableArray<AclLine>, Formula> test) =>
        comparison switch
        {
            "gt" => test([new AclLine(criterion, false, ["gt", $"{limit}"])]),
            "ge" when limit > 0 => test([new AclLine(criterion, false, ["gt", $"{limit - 1}"])]),
            "le" => Formula.Not(test([new AclLine(criterion, false, ["gt", $"{limit}"])])),
            "lt" when limit > 0 => Formula.Not(test([new AclLine(criterion, false, ["gt", $"{limit - 1}"])])),
            _ => null,
        };

    private static Formula TranslateNumber(
        string criterion, int min, int max, ImmutableArray<string> values, Func<ImmutableArray<AclLine>, Formula> test) =>
        ConstantMatcher.FindMatchingRanges(min, max, number => ConstantMatcher.MatchesNumber(number, values)) is { IsEmpty: false } ranges
            ? test([new AclLine(criterion, false, ranges)])
            : Formula.False;

    /// <summary>Translates a comparison that only distinguishes zero from all other counts; null for any other comparison.</summary>
    private static Formula? TranslateZeroTest(ImmutableArray<string> values, Formula isPositive) => values switch
    {
        ["gt", "0"] or ["ge", "1"] or ["1:"] => isPositive,
        ["0"] or ["eq" or "le", "0"] or ["lt", "1"] => Formula.Not(isPositive),
        _ => null,
    };

    private static Formula ToConstant(bool value) => value ? Formula.True : Formula.False;

    private static string MatchMethodOfMap(string map) => map.Split('_') is [_, var kind, ..] ? kind : "str";

    /// <summary>
    /// Translates a test of the number of usable servers. HaActors ACLs can only test whether fewer than N servers are usable.
    /// </summary>
    private Formula? TranslateServerCount(SampleCall fetch, ImmutableArray<string> values, Func<ImmutableArray<AclLine>, Formula> test)
    {
        var name = !fetch.Arguments.IsEmpty ? fetch[0] : backend.Length > 0 ? backend : facts.Name;
        if (facts.BackendName(name) is not { } known)
        {
            const string Reason = "the backend is not defined or has no servers";
            return new Formula.Unknown($"{fetch}", IdentifiesClient: false) { Reason = Reason, Cause = BlockerCause.MissingSection };
        }

        // Find the server counts at which the result changes. Only a single threshold can be expressed.
        const int MaxServers = 1000;
        var results = values.IsEmpty
            ? [false, .. Enumerable.Repeat(true, MaxServers)]
            : Enumerable.Range(0, MaxServers + 1).Select(count => ConstantMatcher.MatchesNumber(count, values)).ToArray();
        var changes = Enumerable.Range(1, MaxServers).Where(count => results[count] != results[count - 1]).ToArray();
        if (changes is [])
            return ToConstant(results[0]);
        var below = changes is [var limit] ? test([new AclLine($"nbsrv({known}) lt {limit}", false, [])]) : null;
        return below is null ? null : results[0] ? below : Formula.Not(below);
    }

    /// <summary>
    /// Translates <c>http_auth</c> to a test of the request's credentials. With Basic authentication (RFC 7617), a client sends its name
    /// and password in each request.
    /// </summary>
    private Formula? TranslateHttpAuth(SampleCall fetch, ImmutableArray<string> groups, Func<ImmutableArray<AclLine>, Formula> test)
    {
        if (!facts.Userlists.TryGetValue(fetch[0], out var list))
            return null;
        var users = list.Where(user => fetch.Name == "http_auth" || user.Groups.Intersect(groups).Any()).ToArray();
        if (Array.Exists(users, user => user.Password is null))
            return HashedLogin?.Invoke(string.Join('-', [fetch[0], .. groups]), users);
        var logins = new PlainLogins(users.Select(user => $"{user.Name}:{user.Password}"));
        return users.Length == 0 ? Formula.False : Formula.And(
            test([new AclLine("hdr(authorization)", IgnoreCase: true, logins.Headers)]),
            test([new AclLine("hdr-end(authorization)", IgnoreCase: false, logins.Suffixes)]));
    }
}
