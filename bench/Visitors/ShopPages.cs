using System.Security.Cryptography;

namespace HaActors.Bench.Visitors;

/// <summary>
/// A synthetic shop: 24 photos, and a script that loads a second one, which makes one request. The page is usable after that request.
/// </summary>
internal static class ShopPages
{
    /// <summary>The shop with <c>fetchpriority</c> on its main photo, the shop without it, and small requests beside a download.</summary>
    public const string Hinted = "hinted.html", Plain = "plain.html", Clicks = "clicks.html";

    /// <summary>The photos without a hint, and a deferred script in place of the two. It is usable once that script has run.</summary>
    public const string Deferred = "deferred.html";

    private const string Module = "type=module src=/app.js";

    private const int Photos = 24;

    // A GIF of one pixel. Browsers ignore the bytes that follow it.
    private const string Pixel = "47494638396101000100800000000000FFFFFF2C00000000010001000002024401003B";

    public static string SourceFolder => Path.Combine(AppContext.BaseDirectory, "Visitors", "Files");

    public static void WriteTo(string folder)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllBytes(PathOf("photo.gif"), [.. Convert.FromHexString(Pixel), .. RandomNumberGenerator.GetBytes(150_000)]);
        File.WriteAllBytes(PathOf("large.bin"), new byte[30_000_000]);
        File.WriteAllBytes(PathOf("small.bin"), new byte[500]);
        File.WriteAllText(PathOf("app.js"), "import('/route.js');".PadLeft(60_000));
        File.WriteAllText(PathOf("route.js"), "download('/small.bin').then(markUsable);".PadLeft(120_000));
        File.WriteAllText(PathOf(Hinted), Shop(Module, "fetchpriority=high"));
        File.WriteAllText(PathOf(Plain), Shop(Module, ""));
        File.WriteAllText(PathOf("bundle.js"), "markUsable();".PadLeft(180_000));
        File.WriteAllText(PathOf(Deferred), Shop("defer src=/bundle.js", ""));
        File.WriteAllText(PathOf(Clicks), Page("measureClicks", ""));

        string PathOf(string file) => Path.Combine(folder, file);
    }

    private static string Shop(string script, string hint) => Page("measurePage", $"""
        <script {script}></script>
        <img width=780 height=580 {hint} src=/photo.gif>
        {string.Concat(Enumerable.Range(1, Photos - 1).Select(number => $"<p><img width=400 height=300 src=/photo.gif?{number}>"))}
        """);

    private static string Page(string measurement, string body) => $"""
        <!doctype html>
        <link rel=icon href=data:,>
        <script>
        {File.ReadAllText(Path.Combine(SourceFolder, "measure.js"))}
        onload = {measurement};
        </script>
        {body}
        """;
}
