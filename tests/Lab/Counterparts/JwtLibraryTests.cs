using System.Text;
using System.Text.Json;
using HaActors.Lab.Network;
using HaActors.Net.Model;
using HaActors.Proxy.Jwt;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Compares the verdicts on generated tokens with those of jose and PyJWT.</summary>
[Trait("Tier", "Release")]
public sealed class JwtLibraryTests(ITestOutputHelper output)
{
    private static readonly string Modules = Path.GetFullPath("../applications/node_modules", Programs.Folder);

    // Signs with Node's own cryptography. Each token starts valid, and gets up to two changes.
    private const string Generator = """
        import * as crypto from 'node:crypto';
        import { writeFileSync } from 'node:fs';
        const [, , modules, folder] = process.argv;
        const jose = await import(`${modules}/jose/dist/webapi/index.js`);
        let seed = 1;
        const pick = list => list[(seed = seed * 48271 % 2147483647) % list.length];
        const rsa = crypto.generateKeyPairSync('rsa', { modulusLength: 2048 }), secret = crypto.createSecretKey(crypto.randomBytes(64));
        const keys = {};
        for (const [bits, namedCurve] of [[256, 'P-256'], [384, 'P-384'], [512, 'P-521']]) {
          keys[`RS${bits}`] = keys[`PS${bits}`] = rsa;
          keys[`ES${bits}`] = crypto.generateKeyPairSync('ec', { namedCurve });
          keys[`HS${bits}`] = { privateKey: secret, publicKey: secret };
        }
        const now = Math.floor(Date.now() / 1000), algorithms = Object.keys(keys), encode = text => Buffer.from(text).toString('base64url');
        function sign(alg, data) {
          const hash = `sha${alg.slice(2)}`, key = keys[alg].privateKey;
          const pss = alg[0] === 'P' ? { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength: alg.slice(2) / 8 } : {};
          return alg[0] === 'H' ? crypto.createHmac(hash, key).update(data).digest()
            : crypto.sign(hash, Buffer.from(data), { key, dsaEncoding: 'ieee-p1363', ...pss });
        }
        const odd = [undefined, null, true, 0, -1, 1.5, '', 'x', [], ['x'], [1], {}, 'none', 'HS256', 'RS256', 'ES256'];
        const times = [-3600, -61, -60, -59.5, -59, 0, 60, 60.5, 61, 3600].map(offset => now + offset);
        const splice = text => {
          const at = pick([...Array(text.length + 1).keys()]);
          const inserted = pick(['', 'A', '.', '=', ' ', '"', '\\', ',', '}', '0', 'ä', '\\u0000']);
          return text.slice(0, at) + inserted + text.slice(at + pick([0, 1]));
        };
        const changes = [
          token => token.header[pick(['alg', 'kid', 'typ', 'crit', 'b64', 'jwk', 'jku', 'zip'])] = pick([...odd, false]),
          token => token.claims[pick(['iss', 'aud', 'exp', 'nbf', 'iat', 'sub', 'jti', 'other'])] = pick(odd),
          token => token.claims[pick(['exp', 'nbf', 'iat'])] = pick([...times, `${now + 3600}`]),
          token => token.claims[pick(['iss', 'aud'])] = pick([['i'], ['a'], ['b', 'a'], ['a', 1], 'a b', 'A', 'i/', 'ii']),
          token => token.signer = pick(algorithms),
          token => token.editHeader = splice,
          token => token.editClaims = pick([splice, text => text.replace('{', '{"exp":1,'), text => `[${text}]`, text => `${text} `]),
          token => token.edit = pick([splice, text => `${text}=`, text => text.replace(/[^.]*$/, ''), text => text.slice(0, -2)]),
        ];
        const cases = [], same = text => text;
        for (let i = 0; i < 6000; i++) {
          const alg = pick(algorithms), count = pick([0, 1, 1, 1, 2, 2]);
          const claims = { iss: 'i', aud: pick(['a', ['a'], ['b', 'a']]), exp: pick([now - 59, now + 60]), sub: 'ä\n', nested: { a: [i] } };
          const token = { header: { alg, kid: alg }, claims, signer: alg, editHeader: same, editClaims: same, edit: same };
          for (let n = 0; n < count; n++) pick(changes)(token);
          const data = `${encode(token.editHeader(JSON.stringify(token.header)))}.${encode(token.editClaims(JSON.stringify(claims)))}`;
          const text = token.edit(`${data}.${encode(sign(token.signer, data))}`);
          const options = { algorithms: [alg], issuer: 'i', audience: 'a', requiredClaims: ['exp'], clockTolerance: 60 };
          const verdict = jose.jwtVerify(text, keys[alg].publicKey, { ...options, currentDate: new Date(now * 1000) });
          cases.push({ text, alg, isUnchanged: count === 0, jose: await verdict.then(() => true, () => false) });
        }
        const jwks = Object.fromEntries(algorithms.map(alg => [alg, { ...keys[alg].publicKey.export({ format: 'jwk' }), alg, kid: alg }]));
        writeFileSync(`${folder}/cases.json`, JSON.stringify({ now, jwks, cases }));
        """;

    private const string Python = """
        import datetime, json, sys, jwt
        path = sys.argv[1] + "/cases.json"
        data = json.load(open(path))
        class Frozen(datetime.datetime):
            @classmethod
            def now(cls, tz=None):
                return cls.fromtimestamp(data["now"], tz)
        jwt.api_jwt.datetime = Frozen
        keys = {alg: jwt.PyJWK(jwk).key for alg, jwk in data["jwks"].items()}
        for case in data["cases"]:
            try:
                jwt.decode(case["text"], keys[case["alg"]], [case["alg"]], {"require": ["exp"]}, issuer="i", audience="a", leeway=60)
                case["python"] = True
            except Exception:
                case["python"] = False
        json.dump(data, open(path, "w"))
        """;

    [Fact]
    public void Valid_tokens_pass_and_none_that_a_library_refuses()
    {
        RecipeSite.Require($"{Modules}/jose/package.json", "/usr/lib/python3/dist-packages/jwt/__init__.py");
        using var files = new TempFiles();
        Run("node", files.Write("generate.mjs", Generator), Modules, files.Folder);
        Run("/usr/bin/python3", files.Write("judge.py", Python), files.Folder);
        var data = JsonSerializer.Deserialize<Generated>(File.ReadAllText($"{files.Folder}/cases.json"), JsonSerializerOptions.Web)!;
        var policies = data.Jwks.ToDictionary(each => each.Key, each => new TokenPolicy(new JwtSettings("i", ["a"])
        {
            Keys = KeySetParser.ParseFile(Encoding.UTF8.GetBytes($$"""{"keys":[{{each.Value}}]}""")),
        }));
        using var verifier = new TokenVerifier(cacheBytes: 1 << 20);

        var faults = data.Cases
            .ToLookup(each => verifier.Verify(Encoding.UTF8.GetBytes(each.Text), policies[each.Alg], [], data.Now, out _));

        Assert.DoesNotContain(faults[TokenFault.None], each => !each.Jose || !each.Python);
        Assert.Empty(data.Cases.Where(each => each.IsUnchanged).Except(faults[TokenFault.None]));
        Assert.Contains(faults[TokenFault.None], each => !each.IsUnchanged);
        foreach (var same in faults)
            output.WriteLine($"{same.Key}: {same.Count()}, of which both libraries accept {same.Count(each => each.Jose && each.Python)}");
    }

    private static void Run(string program, params string[] arguments)
    {
        var (status, text, error) = Shell.TryWithin(TimeSpan.FromMinutes(5), program, arguments);
        Assert.True(status == 0, text + error);
    }

    private sealed record Generated(long Now, Dictionary<string, JsonElement> Jwks, Case[] Cases);

    private sealed record Case(string Text, string Alg, bool IsUnchanged, bool Jose, bool Python);
}
