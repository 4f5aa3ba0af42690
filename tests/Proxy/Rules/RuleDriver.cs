using System.Net;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tcp;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Evaluates rules without sockets, on a request from 192.0.2.1:5000 to 192.0.2.2:80. The event loop stays idle.</summary>
public sealed class RuleDriver : IDisposable
{
    private const int BufferSize = 16 * 1024;

    private readonly EventLoop _loop =
        new LoopFactory(new ResourceBudget(1024, 1), BufferSize).Create(0);

    private readonly TcpSession _session;

    public RuleDriver()
    {
        _session = new TcpSession(_loop);
        _session.Endpoints.Set(new SocketName(IPEndPoint.Parse("192.0.2.1:5000")), new SocketName(IPEndPoint.Parse("192.0.2.2:80")));
        _loop.Start();
    }

    public void Dispose() => _loop.Stop();

    /// <param name="headers">Header lines, separated by <c>|</c>.</param>
    internal bool Matches(HttpCondition condition, string target = "/", string headers = "Host: h", bool normalizes = true) =>
        CompiledCondition.Compile(condition, _loop.Rules).Evaluate(View(target, headers, normalizes, null));

    internal string Expand(string template, string target, string headers)
    {
        var writer = new HeadWriter(new byte[BufferSize]);
        TextFormat.Parse(template).Write(ref writer, View(target, headers, normalizes: true, null));
        return Encoding.Latin1.GetString(writer.Written);
    }

    /// <returns>The changes, the names of the received headers that remain, and the action that responds, if any.</returns>
    internal (MessageChanges Changes, string Kept, HttpAction? Response) Apply(string target, string headers, params HttpRule[] rules)
    {
        var changes = new MessageChanges(_loop.Rules);
        var view = View(target, headers, normalizes: true, changes);
        var cursor = default(RuleCursor);
        var response = new RuleSet([.. rules], _loop.Rules, seesChanges: true).Apply(changes, view, ref cursor);
        var kept = new List<string>();
        foreach (var field in view.Head.Fields)
        {
            if (!field.Dropped)
                kept.Add(Encoding.Latin1.GetString(view.Bytes.Slice(field.Start, field.NameLength)));
        }

        return (changes, string.Join('|', kept), response?.Action);
    }

    private MessageView View(string target, string headers, bool normalizes, MessageChanges? changes)
    {
        var bytes = Encoding.Latin1.GetBytes($"GET {target} HTTP/1.1\r\n{headers.Replace("|", "\r\n", StringComparison.Ordinal)}\r\n\r\n");
        var head = new RequestHead { NormalizesPath = normalizes, NormalizesHost = normalizes };
        Assert.Equal(HeadError.None, head.Parse(bytes));
        return new MessageView(bytes, head, head, 0, _session, changes);
    }
}
