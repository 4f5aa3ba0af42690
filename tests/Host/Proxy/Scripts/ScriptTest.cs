using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Scripts;

namespace HaActors.Host.Tests.Proxy.Scripts;

/// <summary>Runs the proxy with the script "s" and the site a.test.</summary>
public abstract class ScriptTest : SiteProxyTest
{
    protected ScriptTest() => Assert.SkipUnless(ScriptCompiler.IsAvailable, "needs Lua: Debian package liblua5.4-0");

    private protected ScriptCounters Counters => Plane.ReadCounters().Scripts!.Value.Single();

    private protected static string OnRequest(string code) => $"function on_request()\n{code}\nend\n";

    /// <summary>Returns the script's entry, with a map "m", a list "l", a key "k" and a counter "c".</summary>
    private protected string Declare(string source, string keys = "") => $$"""
        ha.scripts.s {
          file = "{{Files.Write("s.lua", source)}}"
          maps.m = "{{Files.Write("m.map", "acme gold\n")}}"
          lists.l = ["127.0.0.1", "2001:db8::/32"]
          keys.k = "{{Files.Write("k.secret", "key\n")}}"
          counters.c = 1h
          {{keys}}
        }

        """;

    private protected void Start(string source, string site = "to = @A, script = s", string more = "") =>
        Configure($"\"a.test\" {{ {site} }}", Declare(source) + more);

    /// <summary>Requests a path of a.test from another loopback address.</summary>
    private protected async Task<int> StatusFromAsync(int client, string path)
    {
        using var connection = new TcpClient(new IPEndPoint(new IPAddress([127, 0, 1, (byte)client]), 0));
        await connection.ConnectAsync(Endpoint);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.0\r\nHost: a.test\r\n\r\n"));
        return int.Parse((await new StreamReader(connection.GetStream()).ReadToEndAsync().WaitAsync(Timeout))[9..12]);
    }
}
