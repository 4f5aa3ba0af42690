namespace HaActors.Proxy.Folders;

/// <summary>The media types of files, from the table of mime-db in the MimeTypes package. A response rule can set others.</summary>
internal static class MediaTypes
{
    public static string Of(string file) => Path.GetExtension(file).TrimStart('.').ToLowerInvariant() switch
    {
        // Text gets a character set, and Markdown a type that browsers display.
        "html" or "htm" => "text/html; charset=utf-8",
        "js" or "mjs" => "text/javascript; charset=utf-8",
        "txt" or "md" => "text/plain; charset=utf-8",
        ("css" or "csv" or "vtt") and var type => $"text/{type}; charset=utf-8",
        // The table lacks these, or has less common names for them.
        "webmanifest" => "application/manifest+json",
        "ico" => "image/x-icon",
        "mp3" => "audio/mpeg",
        "flac" => "audio/flac",
        _ => MimeTypes.GetMimeType(Path.GetFileName(file)),
    };
}
