using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Health.Programs;
using HaActors.Net.Providers;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Providers;

/// <summary>Also runs the examples in hocon/providers, against mocks only.</summary>
public sealed class ProgramProviderTests : IDisposable
{
    private static readonly IPAddress Address = IPAddress.Parse("203.0.113.7");

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(2));

    [Theory]
    [InlineData("echo $HA_NODE,$HA_SERVER,$HA_ADDRESS", "h1,11,203.0.113.7")]
    [InlineData("echo None", null)]
    [InlineData(@"printf '11\r\n'", "11")]
    public async Task Route_query_returns_the_server_name_that_the_program_prints(string script, string? server) =>
        Assert.Equal(new RouteTarget(server), await Create(["/bin/sh", "-c", script]).QueryAsync(Address, _timeout.Token));

    [Theory]
    [InlineData("true")]
    [InlineData("echo connection refused")]
    [InlineData(@"printf '11\t12\377'")]
    [InlineData("echo 11; exit 1")]
    public Task Route_query_throws_if_the_program_gives_no_valid_result(string script) =>
        Assert.ThrowsAsync<ProviderException>(() => Create(["/bin/sh", "-c", script]).QueryAsync(Address, _timeout.Token));

    [Fact]
    public async Task Example_script_for_AWS_reassigns_the_private_IP_address()
    {
        var aws = CreateAws($"echo \"$*\" >>{_folder}/calls; echo a warning >&2; echo eni-2");

        Assert.Equal(new RouteTarget("eni-2"), await aws.QueryAsync(Address, _timeout.Token));
        await aws.ClaimAsync(Address, _timeout.Token);
        var calls = File.ReadAllLines($"{_folder}/calls");
        Assert.EndsWith("Name=vpc-id,Values=vpc-1 Name=addresses.private-ip-address,Values=203.0.113.7", calls[0]);
        Assert.EndsWith("--allow-reassignment --network-interface-id 11 --private-ip-addresses 203.0.113.7", calls[1]);
    }

    [Fact]
    public async Task Example_script_for_AWS_reports_the_error_message_of_the_AWS_CLI()
    {
        var aws = CreateAws(@"printf '\nAn error occurred\n' >&2; exit 254");
        var error = await Assert.ThrowsAsync<ProviderException>(() => aws.ClaimAsync(Address, _timeout.Token));
        Assert.EndsWith("An error occurred", error.Message);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Example_script_for_OVH_signs_with_the_time_of_the_API_and_reports_its_errors()
    {
        Needs.Program("curl", "curl");
        using var api = new TcpListener(IPAddress.Loopback, 0);
        api.Start();
        File.WriteAllText($"{_folder}/keys", "application\r\nsecret\r\nconsumer\r\n");
        var ovh = Create([Example("ovh")], $"http://{api.LocalEndpoint}/1.0", $"{_folder}/keys");

        var query = ovh.QueryAsync(Address, _timeout.Token);
        await ServeOvhAsync(api, "GET", "/1.0/ip/203.0.113.7", "");
        Assert.Equal(new RouteTarget("ns2"), await query);
        var claim = ovh.ClaimAsync(Address, _timeout.Token);
        await ServeOvhAsync(api, "POST", "/1.0/ip/203.0.113.7/move", """{"to": "11"}""");
        await claim;

        query = ovh.QueryAsync(Address, _timeout.Token);
        await ServeAsync(api, "GET", "/1.0/auth/time", "", "403 Forbidden\r\n\r\n{\"message\":\"not granted\"}");
        Assert.EndsWith("HTTP 403: not granted", (await Assert.ThrowsAsync<ProviderException>(() => query)).Message);
    }

    public void Dispose()
    {
        _timeout.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private ProgramProvider CreateAws(string mock)
    {
        // PATH has only this mock, so a real CLI cannot run.
        File.WriteAllText($"{_folder}/aws", $"#!/bin/sh\n{mock}\n");
        File.SetUnixFileMode($"{_folder}/aws", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return Create(["/usr/bin/env", $"PATH={_folder}", Example("aws")], "eu-west-1", "vpc-1");
    }

    private async Task ServeOvhAsync(TcpListener api, string method, string path, string body)
    {
        await ServeAsync(api, "GET", "/1.0/auth/time", "", "200 OK\r\n\r\n1234");
        var headers = await ServeAsync(api, method, path, body, "200 OK\r\n\r\n{\"routedTo\":{\"serviceName\":\"ns2\"}}");
        var signed = $"secret+consumer+{method}+http://{api.LocalEndpoint}{path}+{body}+1234";
        Assert.Equal("1234", headers["X-Ovh-Timestamp"]);
        Assert.Equal($"$1${Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(signed)))}", headers["X-Ovh-Signature"]);
    }

    private async Task<Dictionary<string, string>> ServeAsync(TcpListener api, string method, string path, string body, string response)
    {
        using var client = await api.AcceptTcpClientAsync(_timeout.Token);
        using var reader = new StreamReader(client.GetStream());
        Assert.Equal($"{method} {path} HTTP/1.1", await reader.ReadLineAsync());
        Dictionary<string, string> headers = [];
        while ((await reader.ReadLineAsync())?.Split(": ") is [var name, var value])
            headers[name] = value;
        Assert.Equal(body, string.Concat(body.Select(_ => (char)reader.Read())));
        client.GetStream().Write(Encoding.ASCII.GetBytes($"HTTP/1.0 {response}"));
        return headers;
    }

    private static ProgramProvider Create(string[] program, params string[] arguments) => new(
        TestProvider.Settings with
        {
            Query = [.. program, "query", .. arguments],
            Claim = [.. program, "claim", .. arguments],
            User = Environment.UserName,
        },
        "h1",
        new ProgramRunner());

    private static string Example(string name, [CallerFilePath] string file = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(file)}/../../../hocon/providers/{name}");
}
