using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Host.Config;
using HaActors.Host.Http;
using HaActors.Host.Http.Live;
using HaActors.Host.Tests.Config;

namespace HaActors.Host.Tests.Http.Live;

/// <summary>Orders over HTTP, as the page and as other sites would have a browser send them.</summary>
public sealed class PageOrderTests : IAsyncLifetime
{
    private const string Move = "/order/move?vip=web&node=h2";
    private static readonly TimeSpan Generous = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("orders-test");
    private readonly LiveGuardian.Book _book = new();
    private readonly HttpClient _client = new() { Timeout = Generous };
    private StatusPages _pages = null!;

    public Task InitializeAsync()
    {
        _pages = Start("alice:secret");
        _client.BaseAddress = _pages.Address;
        _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes("alice:secret")));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _pages.DisposeAsync();
        await _system.Terminate().WaitAsync(Generous);
    }

    [Fact]
    public async Task Order_of_the_page_is_carried_out_and_remembered_with_who_gave_it()
    {
        var (status, text) = await OrderAsync(Move, await TokenAsync());
        Assert.Equal((HttpStatusCode.OK, "done"), (status, text));
        Assert.Equal(new AdminMessages.MoveVip("web", "h2"), Told());
        Assert.Equal(new EventMessages.Ordered("web", "done, by alice from 127.0.0.1"), Told());
    }

    [Theory]
    [InlineData("/order/release?vip=web", "web")]
    [InlineData("/order/drain?node=h2", "h2")]
    [InlineData("/order/undrain?node=h2", "h2")]
    [InlineData("/order/forget?node=h2", "h2")]
    [InlineData("/order/server?backend=app&server=s1&state=maint", "app/s1")]
    [InlineData("/order/server?backend=app&weight=0", "app")]
    [InlineData("/order/frontend?frontend=www&state=drain", "www")]
    [InlineData("/order/kill?backend=app&server=s1", "app/s1")]
    public async Task Every_order_names_what_it_is_about(string path, string subject)
    {
        var (status, text) = await OrderAsync(path, await TokenAsync());
        Assert.True(status == HttpStatusCode.OK, text);
        Assert.IsAssignableFrom<INodeQuery>(Told());
        Assert.Equal(subject, Assert.IsType<EventMessages.Ordered>(Told()).Subject);
    }

    [Fact]
    public async Task Refused_order_says_why_and_is_no_event()
    {
        _book.Accepts = false;
        Assert.Equal((HttpStatusCode.Conflict, "there is no such thing"), await OrderAsync(Move, await TokenAsync()));
        Assert.IsType<AdminMessages.MoveVip>(Told());
        var (status, text) = await OrderAsync("/order/server?backend=app&server=s1&weight=300", await TokenAsync());
        Assert.Equal((HttpStatusCode.Conflict, "-weight 300: must be 0-256, or configured"), (status, text));
        Assert.Empty(_book.Told);
    }

    [Theory]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    [InlineData("Origin", "https://evil.example")]
    [InlineData("Origin", "null")]
    [InlineData(OrderGuard.Header, "0123")]
    [InlineData(OrderGuard.Header, "")]
    public async Task Order_that_another_site_has_a_browser_send_does_nothing(string header, string value)
    {
        var (status, _) = await OrderAsync(Move, await TokenAsync(), (header, value));
        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Empty(_book.Told);
    }

    [Fact]
    public async Task Token_without_the_cookie_does_nothing()
    {
        var token = await TokenAsync();
        using var other = new HttpClient { Timeout = Generous, BaseAddress = _pages.Address };
        other.DefaultRequestHeaders.Authorization = _client.DefaultRequestHeaders.Authorization;
        other.DefaultRequestHeaders.Add(OrderGuard.Header, token);
        using var answer = await other.PostAsync(Move, null);
        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Empty(_book.Told);
    }

    [Fact]
    public async Task Without_logins_the_page_is_read_only()
    {
        await using var pages = Start();
        using var visitor = new HttpClient { Timeout = Generous, BaseAddress = pages.Address };
        Assert.Equal("", await TokenAsync(visitor));
        using var answer = await visitor.PostAsync(Move, null);
        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains("read-only", await answer.Content.ReadAsStringAsync());
        Assert.Empty(_book.Told);
    }

    [Fact]
    public async Task Node_stops_although_somebody_looks()
    {
        var pages = Start();
        using var visitor = new HttpClient { Timeout = Generous, BaseAddress = pages.Address };
        using var stream = new StreamReader(await visitor.GetStreamAsync("/live"));
        string? line;
        do
            line = await stream.ReadLineAsync();
        while (line is not (null or "event: whole"));
        Assert.NotNull(line);
        await pages.DisposeAsync().AsTask().WaitAsync(Generous);
        // It throws where a connection breaks off instead of ending.
        await stream.ReadToEndAsync();
    }

    private StatusPages Start(params string[] logins)
    {
        var pages = new StatusPages(new StatusPageSettings(new IPEndPoint(IPAddress.Loopback, 0), [.. logins], null), "h1");
        pages.Console = new NodeConsole(_system.ActorOf(Props.Create(() => new LiveGuardian(_book))), Generous, Reading.Reloader());
        return pages;
    }

    private async Task<string> TokenAsync(HttpClient? visitor = null)
    {
        using var stream = new StreamReader(await (visitor ?? _client).GetStreamAsync("/live"));
        Assert.Equal("event: hello", await stream.ReadLineAsync());
        return JsonSerializer.Deserialize<JsonElement>((await stream.ReadLineAsync())!["data: ".Length..]).GetProperty("token").GetString()!;
    }

    private async Task<(HttpStatusCode Status, string Text)> OrderAsync(string path, string token, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        request.Headers.Add(OrderGuard.Header, token);
        request.Headers.Add("Sec-Fetch-Site", "same-origin");
        request.Headers.Add("Origin", _pages.Address!.GetLeftPart(UriPartial.Authority));
        foreach (var (name, value) in headers)
        {
            request.Headers.Remove(name);
            request.Headers.Add(name, value);
        }

        using var answer = await _client.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    private object Told() => _book.Told.TryTake(out var told, Generous) ? told : throw new TimeoutException("the node was told nothing");
}
