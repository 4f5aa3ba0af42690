using HaActors.Net.Files;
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
            var text = EncodingMigration.Decode(InputFile.ReadBytes(provider.TokenFile, MaxLength)).Trim();
            var isLogin = provider.Type == ProviderType.HetznerDedicated;
            var isValid = text.Length > 0 && !text.Any(char.IsControl)
                && (isLogin ? text.Contains(':') : text.All(c => c is > ' ' and <= '~'));
            fault = isValid ? "" : $"must contain one line with {(isLogin ? "USER:PASSWORD" : "the API token")}";
            return isValid ? new Password(text) : null;
        }
        catch (InputFileException e)
        {
            fault = e.Fault == InputFault.Missing ? "does not exist" : $"cannot be read: {e.Reason}";
            return null;
        }
    }
}
