namespace HaActors.Proxy.Folders;

/// <summary>The media types of common files. A response rule can set others.</summary>
internal static class MediaTypes
{
    public static string Of(string file) => Path.GetExtension(file).TrimStart('.').ToLowerInvariant() switch
    {
        "html" or "htm" => "text/html; charset=utf-8",
        "js" or "mjs" => "text/javascript; charset=utf-8",
        "txt" or "md" => "text/plain; charset=utf-8",
        ("css" or "csv" or "vtt") and var type => $"text/{type}; charset=utf-8",
        "ics" => "text/calendar",
        "json" or "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        ("xml" or "pdf" or "wasm" or "zip") and var type => $"application/{type}",
        ("atom" or "rss" or "xhtml") and var type => $"application/{type}+xml",
        "gz" => "application/gzip",
        "jpg" or "jpeg" => "image/jpeg",
        "svg" => "image/svg+xml",
        "ico" => "image/x-icon",
        ("png" or "gif" or "webp" or "avif" or "bmp") and var type => $"image/{type}",
        ("woff" or "woff2" or "ttf" or "otf") and var type => $"font/{type}",
        ("mp4" or "webm") and var type => $"video/{type}",
        "mp3" => "audio/mpeg",
        ("ogg" or "wav" or "flac") and var type => $"audio/{type}",
        _ => "application/octet-stream",
    };
}
