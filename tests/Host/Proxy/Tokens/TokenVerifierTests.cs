using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Jwt;

namespace HaActors.Host.Tests.Proxy.Tokens;

public sealed class TokenVerifierTests : IDisposable
{
    private const long Now = 1000;
    private const string Valid = "'iss':'i','aud':'a','exp':2000";

    private static readonly RSA Rsa = RSA.Create(2048);

    private readonly TestIssuer _issuer = new();
    private readonly TokenVerifier _verifier = new(cacheBytes: 1 << 16);

    public void Dispose()
    {
        _issuer.Dispose();
        _verifier.Dispose();
    }

    [Theory]
    [InlineData(Valid, "None")]
    [InlineData("'iss':'i','aud':['b','a'],'exp':941,'nbf':1060,'iat':1060", "None")]
    [InlineData("'iss':'\\u0069','aud':'a','exp':2e3", "None")]
    [InlineData("'iss':'i','aud':'a','exp':940.5", "Expired")]
    [InlineData("'iss':'i','aud':'a'", "NoExpiry")]
    [InlineData($"{Valid},'nbf':1061", "NotYetValid")]
    [InlineData($"{Valid},'iat':1061", "NotYetValid")]
    [InlineData("'aud':'a','exp':2000", "WrongIssuer")]
    [InlineData("'iss':'i/','aud':'a','exp':2000", "WrongIssuer")]
    [InlineData("'iss':'i','exp':2000", "WrongAudience")]
    [InlineData("'iss':'i','aud':'b a','exp':2000", "WrongAudience")]
    [InlineData("'iss':'i','aud':['a',1],'exp':2000", "Malformed")]
    [InlineData("'iss':'i','aud':'a','exp':'2000'", "Malformed")]
    [InlineData("'iss':'i','aud':'a','exp':1e999", "Malformed")]
    [InlineData($"{Valid},'nbf':null", "Malformed")]
    [InlineData($"{Valid},'sub':7", "Malformed")]
    [InlineData($"{Valid},'\\u0065xp':2000", "Malformed")]
    [InlineData($"{Valid},'a':[{{'b':1,'b':2}}]", "Malformed")]
    [InlineData($"{Valid},'a':'\\ud800'", "Malformed")]
    [InlineData($"{Valid}}}{{", "Malformed")]
    public void Claims_decide(string claims, string expected) => Assert.Equal(expected, $"{Verify(_issuer.Sign($"{{{claims}}}"))}");

    [Theory]
    [InlineData("'alg':'ES256'", "None")]
    [InlineData("'alg':'ES256','kid':'k1','jku':'https://other.test','jwk':{}", "None")]
    [InlineData("'alg':'ES256','kid':'k2'", "WrongSignature")]
    [InlineData("'alg':'ES384','kid':'k1'", "WrongSignature")]
    [InlineData("'alg':'none'", "Malformed")]
    [InlineData("'alg':'es256'", "Malformed")]
    [InlineData("'alg':'ES256','alg':'ES256'", "Malformed")]
    [InlineData("'alg':'ES256','kid':1", "Malformed")]
    [InlineData("'alg':'ES256','crit':['x'],'x':1", "Malformed")]
    public void Header_decides(string header, string expected) =>
        Assert.Equal(expected, $"{Verify(_issuer.Sign($"{{{Valid}}}", $"{{{header}}}"))}");

    [Fact]
    public void No_other_spelling_of_a_remembered_token_is_valid()
    {
        var token = _issuer.Sign($"{{{Valid}}}");
        Assert.Equal(TokenFault.None, Verify(token));
        var changed = Enumerable.Range(0, token.Length).Select(at => $"{token[..at]}{(char)(token[at] + 1)}{token[(at + 1)..]}");
        var shortened = Enumerable.Range(0, token.Length).Select(length => token[..length]);

        Assert.All([.. changed, .. shortened, $"{token}==", $"{token}."], other => Assert.NotEqual(TokenFault.None, Verify(other)));
    }

    [Theory]
    [InlineData(ClaimSet.MaxDepth - 1, ClaimSet.MaxMembers - 5, ClaimSet.MaxValues - 400, true)]
    [InlineData(ClaimSet.MaxDepth, 0, 1, false)]
    [InlineData(1, ClaimSet.MaxMembers - 4, 1, false)]
    [InlineData(1, 0, ClaimSet.MaxValues, false)]
    public void Stated_limits_hold(int depth, int members, int items, bool isValid)
    {
        var more = string.Concat(Enumerable.Range(0, members).Select(number => $",'m{number}':1"));
        var list = string.Join(',', Enumerable.Repeat(1, items));
        var token = _issuer.Sign($"{{{Valid},'deep':{new string('[', depth)}{new string(']', depth)},'list':[{list}]{more}}}");

        Assert.Equal(isValid ? TokenFault.None : TokenFault.Malformed, Verify(token));
    }

    [Theory]
    [InlineData("RS256", "", true)]
    [InlineData("PS256", "", true)]
    [InlineData("RS256", "RS256", true)]
    [InlineData("PS256", "RS256", false)]
    [InlineData("HS256", "", false)]
    public void Key_decides_which_algorithms_apply(string algorithm, string ofKey, bool isValid)
    {
        var key = KeySetParser.ParseFile(Encoding.ASCII.GetBytes(Rsa.ExportSubjectPublicKeyInfoPem()))[0] with { Algorithm = ofKey };
        var signed = Encoding.ASCII.GetBytes($"{TestIssuer.Encode($"{{'alg':'{algorithm}'}}")}.{TestIssuer.Encode($"{{{Valid}}}")}");
        var signature = algorithm == "HS256"
            ? HMACSHA256.HashData(Rsa.ExportSubjectPublicKeyInfo(), signed)
            : Rsa.SignData(signed, HashAlgorithmName.SHA256, algorithm == "RS256" ? RSASignaturePadding.Pkcs1 : RSASignaturePadding.Pss);

        var fault = Verify($"{Encoding.ASCII.GetString(signed)}.{Base64Url.EncodeToString(signature)}", key);

        Assert.Equal(isValid ? TokenFault.None : TokenFault.WrongSignature, fault);
    }

    [Fact]
    public void Remembered_token_expires_and_needs_its_key()
    {
        using var other = new TestIssuer();
        var token = _issuer.Sign($"{{{Valid}}}");
        Assert.Equal(TokenFault.None, Verify(token));

        Assert.Equal(TokenFault.Expired, Verify(token, now: 2060));
        Assert.Equal(TokenFault.WrongSignature, Verify(token, TestIssuer.KeysOf(other)[0]));
    }

    [Fact]
    public void Cache_keeps_a_token_in_use_and_forgets_others()
    {
        var policy = CreatePolicy(null);
        byte[][] tokens = [.. Enumerable.Range(0, 300).Select(id => Encoding.ASCII.GetBytes(_issuer.Sign($"{{{Valid},'id':{id}}}")))];
        foreach (var token in tokens)
        {
            Assert.Equal(TokenFault.None, _verifier.Verify(token, policy, [], Now, out _));
            Assert.NotNull(_verifier.Recall(tokens[0], policy, []));
        }

        Assert.Null(_verifier.Recall(tokens[1], policy, []));
        // A collection that another test triggers counts as an allocation, so one attempt without any is enough.
        Assert.Contains(0, Enumerable.Range(0, 5).Select(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            policy.Validate(_verifier.Recall(tokens[0], policy, [])!, Now);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }));
    }

    [Theory]
    [InlineData("'use':'enc',", 2048, "AQAB", 0)]
    [InlineData("'key_ops':['encrypt'],", 2048, "AQAB", 0)]
    [InlineData("'alg':'RSA-OAEP',", 2048, "AQAB", 0)]
    [InlineData("'kid':1,", 2048, "AQAB", 0)]
    [InlineData("", 1024, "AQAB", 0)]
    [InlineData("", 2048, "AQ", 0)]
    [InlineData("'use':'sig','key_ops':['verify'],'alg':'PS256',", 2048, "AQAB", 1)]
    public void Download_skips_secrets_and_keys_that_are_weak_or_not_for_signatures(string members, int bits, string exponent, int count)
    {
        var modulus = Base64Url.EncodeToString(Rsa.ExportParameters(false).Modulus.AsSpan(0, bits / 8));
        var rsa = $"{{{members}'kty':'RSA','n':'{modulus}','e':'{exponent}'}}";
        var json = $"{{'keys':[7,{{'kty':'oct','k':'{modulus}'}},{{'kty':'OKP'}},{rsa}]}}";

        Assert.Equal(count, KeySetParser.ParseSet(Encoding.ASCII.GetBytes(json.Replace('\'', '"')), allowsSecrets: false).Length);
    }

    private TokenPolicy CreatePolicy(JwtKey? key) => new(new JwtSettings("i", ["a"]) { Keys = [key ?? TestIssuer.KeysOf(_issuer)[0]] });

    private TokenFault Verify(string token, JwtKey? key = null, long now = Now) =>
        _verifier.Verify(Encoding.ASCII.GetBytes(token), CreatePolicy(key), [], now, out _);
}
