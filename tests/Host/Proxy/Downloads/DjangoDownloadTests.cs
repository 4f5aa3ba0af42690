using HaActors.Host.Tests.Manual;

namespace HaActors.Host.Tests.Proxy.Downloads;

/// <summary>Runs the guide's site and view with the real Django.</summary>
[Trait("Tier", "Full")]
public sealed class DjangoDownloadTests : DownloadTest
{
    private const string Guide = "docs/web/protected-downloads.md";

    [Fact]
    public async Task Only_a_visitor_with_a_session_gets_the_file()
    {
        Assert.SkipUnless(Directory.Exists("/usr/lib/python3/dist-packages/django"), "needs the Debian package python3-django");
        Create("50% off.pdf");
        var program = Files.Write("shop.py", $$"""
            from urllib.parse import quote
            from wsgiref.simple_server import make_server
            from django.conf import settings
            from django.core.wsgi import get_wsgi_application
            from django.http import HttpResponse
            from django.urls import path
            settings.configure(ROOT_URLCONF="__main__", SECRET_KEY="x", ALLOWED_HOSTS=["*"],
                MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
                SESSION_ENGINE="django.contrib.sessions.backends.signed_cookies")
            {{ManualPages.Blocks(Guide, "python").Single()}}
            def login(request):
                request.session["user"] = "ann"
                return HttpResponse()
            urlpatterns = [path("login", login), path("get/<name>", download)]
            make_server("{{Fpm.Address}}", {{Fpm.Port}}, get_wsgi_application()).serve_forever()
            """);
        await LaunchAsync(Fpm, "/usr/bin/python3", program);
        var example = ManualPages.Blocks(Guide, "hocon").First();
        Configure("", example.Replace("shop.example.com", "a.test").Replace("10.0.0.21:8080", $"{Fpm}").Replace("/srv/files", Root));
        var session = $"Cookie: {(await GetAsync("a.test/login"))["Set-Cookie"].Split(';')[0]}";

        var reply = await GetAsync("a.test/get/50%25%20off.pdf", session, "Range: bytes=4-");

        Assert.Equal((206, "off.pdf", "sandbox allow-same-origin"), (reply.Status, reply.Body, reply["Content-Security-Policy"]));
        await ExpectAsync("/get/50%25%20off.pdf = 403", "/protected/50%25%20off.pdf = 404");
    }
}
