using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Lists;

/// <summary>A value outside ASCII means the same in a rule, in a list in UTF-8 or UTF-16, and after an import.</summary>
public sealed class PatternEncodingTests
{
    [Theory]
    [InlineData("path_beg", "/büro", "/b%C3%BCro/a")]
    [InlineData("path", "/città", "/citt%c3%a0")]
    [InlineData("path", "/città", "/citt%E0")]
    [InlineData("path_sub", "€", "/a%E2%82%ACb")]
    [InlineData("path_reg", "^/b[üö]ro$", "/b%C3%BCro")]
    [InlineData("path,url_dec", "/büro", "/b%C3%BCro")]
    [InlineData("path,lower", "/büro", "/B%C3%BCRO")]
    [InlineData("url_param(q),url_dec", "müller", "/?q=m%C3%BCller")]
    [InlineData("query", "q=müller", "/?q=m%C3%BCller")]
    public void Rule_denies_the_request(string criterion, string value, string target)
    {
        using var files = new TempFiles();
        var file = files.Write("list", "");
        AssertDenies(value);
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            File.WriteAllText(file, $"{value}\r\n", encoding);
            AssertDenies($"-f {file}");
        }

        void AssertDenies(string values)
        {
            var rule = $"deny if {{ {criterion} {values} }}";
            var written = TestConfig.ReadValid($"{TestConfig.Node}ha.frontends.a {{ bind = \"*:80\", mode = http, rules = \"{rule}\" }}");
            var imported = ImportRun.Of(haproxy: $"frontend a\nmode http\nbind *:80\nhttp-request {rule}\n");
            Assert.Empty(imported.Warnings);
            foreach (var services in new[] { written.Services, imported.AssertValid() })
            {
                using var proxy = new ImportedProxy(services);
                Assert.Contains("403", proxy.SendRequest(target));
                Assert.Contains("503", proxy.SendRequest("/b%C3%A4ro?q=a"));
            }
        }
    }
}
