using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Scripts;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Login.LoginSite;

namespace HaActors.Proxy.Tests.Login;

public sealed class LoginScriptTests
{
    private static readonly string RefuseAlice = $"if ha.user() == '{Alice}' and ha.client() == '127.0.0.1' then ha.deny() end";

    [Fact]
    public void Refused_user_reaches_no_server_in_any_spelling_and_another_user_logs_in()
    {
        using var site = Start(LoginProtocol.Imap, RefuseAlice);
        using var client = site.Connect();
        var asOther = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{Bob}\0{Alice}\0secret"));

        client.SendText($"a LOGIN {Alice.ToUpperInvariant()} secret\r\nb AUTHENTICATE PLAIN {asOther}\r\nc LOGIN {Bob} secret\r\n");

        client.Expect("a NO [CONTACTADMIN] This login is not permitted.\r\nb NO [CONTACTADMIN] This login is not permitted.\r\n");
        using var server = site.AcceptLogin(1, "c", Bob);
        Assert.False(site.Servers[0].Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Refusal_in_POP3_does_not_blame_the_password()
    {
        using var site = Start(LoginProtocol.Pop3, RefuseAlice);
        using var client = site.Connect();

        client.SendText($"USER {Alice}\r\nPASS secret\r\n");

        client.Expect("+OK Send the password.\r\n-ERR [SYS/PERM] This login is not permitted.\r\n");
    }

    [Theory]
    [InlineData("error('bug')")]
    [InlineData("ha.use_backend('app')")]
    [InlineData("ha.header('Authorization')")]
    public void Error_closes_the_connection_with_a_temporary_failure(string code)
    {
        using var site = Start(LoginProtocol.Imap, code);
        using var client = site.Connect();

        client.SendText($"a LOGIN {Bob} secret\r\n");

        Assert.Equal($"a {Unavailable}", client.ReceiveToEnd());
        Assert.StartsWith("test.lua:1: ", site.Proxy.Plane.ReadCounters().Scripts!.Value.Single().Failure!.Message);
    }

    private static LoginSite Start(LoginProtocol protocol, string code)
    {
        var script = TestScripts.Compile($"function on_login() {code} end") with { Backends = ["app"] };
        var rule = new HttpRule(null, ScriptAction.Create(script, RuleKind.Connection, ScriptHandler.OnLogin));
        return new LoginSite(new LoginSettings(protocol) { AllowsPlaintext = true, Script = rule });
    }
}
