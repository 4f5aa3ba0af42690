using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>Reads a provider's credentials. Each call reads them again, so a new token needs no reload.</summary>
public static class TokenFile
{
    private const int MaxLength = 4096;

    /// <param name="fault">Why the result is null, as text to follow the file's name.</param>
    public static Password? Read(ProviderSettings provider, out string fault)
    {
        try
        {
            // A named pipe has no length, and opening it would block for ever.
            var file = File.ResolveLinkTarget(provider.TokenFile, returnFinalTarget: true) ?? new FileInfo(provider.TokenFile);
            using var reader = file is FileInfo { Exists: true, Length: 0 } ? StreamReader.Null : File.OpenText(provider.TokenFile);
            var buffer = new char[MaxLength];
            var text = new string(buffer, 0, reader.ReadBlock(buffer)).Trim();
            var isLogin = provider.Type == ProviderType.HetznerDedicated;
            var isValid = reader.EndOfStream && text.Length > 0 && !text.Any(char.IsControl)
                && (isLogin ? text.Contains(':') : text.All(c => c is > ' ' and <= '~'));
            fault = isValid ? "" : $"must contain one line with {(isLogin ? "USER:PASSWORD" : "the API token")}";
            return isValid ? new Password(text) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            fault = e is FileNotFoundException or DirectoryNotFoundException ? "does not exist" : "cannot be read";
            return null;
        }
    }
}
