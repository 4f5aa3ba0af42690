using System.Text;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;

namespace HaActors.Host.Tests.SharedFiles;

public sealed class PasswordComparisonTests
{
    private const string Bcrypt = "$2y$05$", First = "1111111111111111111111111111111", Second = "2222222222222222222222222222222";

    [Theory]
    [InlineData($"$5$one${First}", $"$5$two${Second}", true)]
    [InlineData($"$5$one${First}", $"$5$one${Second}", false)]
    [InlineData($"{Bcrypt}aaaaaaaaaaaaaaaaaaaaaa{First}", $"{Bcrypt}bbbbbbbbbbbbbbbbbbbbbb{Second}", true)]
    [InlineData($"{Bcrypt}aaaaaaaaaaaaaaaaaaaaaa{First}", $"{Bcrypt}aaaaaaaaaaaaaaaaaaaaaa{Second}", false)]
    public void Hashes_of_a_new_user_can_be_one_password_only_with_different_salts(string published, string own, bool isResalted)
    {
        var cluster = Parse($"carol:{published}");
        var log = new FileLog(IsComplete: true, []).Append([.. cluster.Grants], new(2, null, IsRolledBack: false), FileLog.MaxEntries);
        var file = new OriginalFile("users", OriginalState.Diverged, "new", "old") { SeenAt = 1 };

        var users = new PasswordComparison(file, Parse($"carol:{own}"), cluster, Parse(""), log).ListResalted(_ => true);

        Assert.Equal(isResalted, users.Contains("carol"));
    }

    private static EntryFile Parse(string text) => new(FileKind.Passwords, Encoding.UTF8.GetBytes(text));
}
