using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Runs the applications of docs/web/recipes.md behind their recipes, with their own clients.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class WebRecipeTests
{
    private const string Django = "/usr/lib/python3/dist-packages/django/__init__.py";

    [Fact]
    public void Django_with_gunicorn_accepts_a_login_over_HTTPS_and_has_its_static_files()
    {
        Require(Django, "/usr/bin/gunicorn");
        using var site = new RecipeSite("lb1");
        CreateDjangoProject("django.example.com");
        Serve("s1", 8000, $"exec gunicorn --bind 10.77.0.21:8000 --forwarded-allow-ips {site.Node.Address} shop.wsgi");
        Start(site, "django.example.com", Adapt(ReadSite("django.example.com"), "/srv/django/static", PathOf("static")));

        LogInToDjango("django.example.com");

        Run("client", "curl -fsS https://django.example.com/static/admin/css/base.css | cmp - static/admin/css/base.css");
    }

    [Fact]
    public void Uwsgi_with_an_HTTP_socket_loses_no_request_and_gets_chunked_uploads()
    {
        Require(Django, "/usr/bin/uwsgi-core", "/usr/lib/uwsgi/plugins/python3_plugin.so");
        using var site = new RecipeSite("lb1");
        CreateDjangoProject("uwsgi.example.com");
        Serve("s1", 8002, "exec uwsgi-core --plugin python3 --master --http-socket 10.77.0.21:8002 --module shop.wsgi");
        Start(site, "uwsgi.example.com", ReadSite("uwsgi.example.com"));

        LogInToDjango("uwsgi.example.com");

        Assert.Equal("200 5", Run("client", "curl -fsS -d hello 'https://uwsgi.example.com/size?[1-200]' | uniq -c"));
        Assert.Equal("2000000", Run("client", "head -c 2000000 /dev/zero | curl -fsS --http1.1 -T - https://uwsgi.example.com/size"));
    }

    [Fact]
    public void Gitea_accepts_a_large_push_and_logs_the_address_of_the_client()
    {
        Require("gitea", "/usr/bin/git");
        using var site = new RecipeSite("lb1");
        Write("gitea/custom/conf/app.ini", $"""
            RUN_USER = nobody
            [server]
            ROOT_URL = https://gitea.example.com/
            DISABLE_SSH = true
            [database]
            DB_TYPE = sqlite3
            [repository]
            ENABLE_PUSH_CREATE_USER = true
            [security]
            INSTALL_LOCK = true
            REVERSE_PROXY_TRUSTED_PROXIES = {site.Node.Address}

            """);
        // Gitea refuses to run as root, and other accounts may not be able to read the checkout.
        Serve("s1", 3000, """
            cp "$(command -v gitea)" gitea/; chown -R nobody gitea; cd gitea
            gitea="env HOME=$PWD USER=nobody setpriv --reuid nobody --regid nogroup --clear-groups $PWD/gitea"
            $gitea migrate
            $gitea admin user create --username ann --password secret-123 --email ann@example.com --must-change-password=false
            exec $gitea web
            """);
        Start(site, "gitea.example.com", ReadSite("gitea.example.com"));

        // Above 1 MB, git sends the pack in chunks. Over HTTP/2, Debian 12's git repeats data if its socket is full, also to nginx.
        Run("client", """
            git init -q -b main work; head -c 5000000 /dev/urandom >work/data; git -C work add data
            git -C work -c user.name=Ann -c user.email=ann@example.com commit -qm first
            git -C work -c http.version=HTTP/1.1 push -q https://ann:secret-123@gitea.example.com/ann/work.git main
            git clone -q -b main https://ann:secret-123@gitea.example.com/ann/work.git copy; cmp work/data copy/data
            curl -fsS -H 'X-Real-IP: 192.0.2.7' -H 'X-Forwarded-For: 192.0.2.7' https://gitea.example.com/explore/repos
            """);

        CounterpartSite.Await($"/explore/repos for {ClientAddress}", () => CounterpartSite.LogOf("s1-3000"));
    }

    [Fact]
    public void Subversion_in_Apache_commits_and_branches()
    {
        Require("/usr/bin/svn", "/usr/sbin/apache2", "/usr/lib/apache2/modules/mod_dav_svn.so");
        using var site = new RecipeSite("lb1");
        string[] modules = ["mpm_event", "authz_core", "dav", "dav_svn"];
        Write("apache.conf", $"""
            {string.Join('\n', modules.Select(name => $"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so"))}
            ServerName s1
            Listen 80
            User nobody
            Group nogroup
            PidFile apache.pid
            ErrorLog apache-errors.log
            <Location /repository>
              DAV svn
              SVNPath {PathOf("repository")}
            </Location>

            """);
        Serve("s1", 80, "svnadmin create repository; chown -R nobody repository; exec apache2 -d $PWD -f apache.conf -DFOREGROUND");
        Start(site, "svn.example.com", ReadSite("svn.example.com"));

        Run("client", """
            svn="svn -q --non-interactive --config-option servers:global:ssl-authority-files=$PWD/ca.pem"
            url=https://svn.example.com/repository
            mkdir trunk; head -c 3000000 /dev/urandom >'trunk/größe 1.bin'
            $svn import -m first trunk $url/trunk
            $svn copy -m branch $url/trunk "$url/release 1"
            $svn checkout "$url/release 1" copy
            $svn move 'copy/größe 1.bin' copy/moved.bin; $svn commit -m move copy
            $svn export "$url/release 1/moved.bin"; cmp moved.bin 'trunk/größe 1.bin'
            """);
    }

    [Fact]
    public void Minio_accepts_signed_uploads_in_parts_and_a_login_to_its_console()
    {
        Require("minio", "mc");
        using var site = new RecipeSite("lb1");
        Serve("s1", 9001, """
            export MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=secret-123 MINIO_UPDATE=off
            MINIO_BROWSER_REDIRECT_URL=https://minio.example.com exec minio server data --console-address :9001
            """);
        // The status pages have port 9000 on loopback.
        var api = ReadSite(":9000") + $"ha.frontends.sites-http-9000.bind = \"{site.Node.Address}:9000\"\n";
        Start(site, "minio.example.com", api + ReadSite("minio.example.com"));

        Run("client", """
            mc -q alias set lb http://minio.example.com:9000 admin secret-123; mc -q mb lb/files
            head -c 20000000 /dev/urandom >upload; name='lb/files/a b/größe+1%.bin'
            mc -q cp upload "$name"; mc -q cat "$name" | cmp - upload
            curl -fsS "$(mc share download "$name" | sed -n 's/^Share: //p')" | cmp - upload
            curl -fsS -c cookies --json '{"accessKey":"admin","secretKey":"secret-123"}' https://minio.example.com/api/v1/login
            curl -fsS -b cookies https://minio.example.com/api/v1/buckets | grep '"files"'
            """);
    }

    /// <summary>Returns one site of the page, so that those of other applications need no files.</summary>
    private static string ReadSite(string name)
    {
        var start = $"\"{name}\" {{";
        var lines = ReadBlock("recipes", "hocon", start).Split('\n').SkipWhile(line => !line.Contains(start)).ToList();
        var count = lines[0].EndsWith('}') ? 1 : lines.IndexOf("  }") + 1;
        return $"ha.sites {{\n{string.Join('\n', lines[..count])}\n}}\n";
    }

    private static void Start(RecipeSite site, string name, string recipe)
    {
        using var ca = new TestCa();
        var issued = ca.Issue(name);
        File.Copy(ca.CaFile, PathOf("ca.pem"));
        Write("site.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        Resolve(name, site.Node.Address);
        site.Start($"{recipe}ha.sites.\"{name}\".certificate = \"{PathOf("site.pem")}\"\n");
    }

    private static void CreateDjangoProject(string name) => Run("s1", $$"""
        python3 -m django startproject shop .
        echo "ALLOWED_HOSTS = ['{{name}}']; DEBUG = False; STATIC_ROOT = 'static'" >>shop/settings.py
        cat >>shop/urls.py <<END
        from django.http import HttpResponse
        from django.views.decorators.csrf import csrf_exempt
        urlpatterns.append(path('size', csrf_exempt(lambda request: HttpResponse(f'{len(request.body)}\n'))))
        urlpatterns.append(path('scheme', lambda request: HttpResponse(request.scheme)))
        END
        python3 manage.py migrate; python3 manage.py collectstatic
        DJANGO_SUPERUSER_PASSWORD=secret python3 manage.py createsuperuser --noinput --username ann --email ann@example.com
        """);

    // A browser sends Origin, which Django 4 and later compare with the scheme that they have detected.
    private static void LogInToDjango(string name) => Run("client", $$"""
        curl="curl -fsSL -b cookies -c cookies"; url=https://{{name}}/admin/login/
        token=$($curl $url | sed -n 's/.*csrfmiddlewaretoken" value="\([^"]*\).*/\1/p')
        $curl -e $url -H 'Origin: https://{{name}}' -d "csrfmiddlewaretoken=$token&username=ann&password=secret&next=/admin/" $url \
          | grep 'Site administration'
        test "$(curl -fsS https://{{name}}/scheme)" = https
        """);
}
