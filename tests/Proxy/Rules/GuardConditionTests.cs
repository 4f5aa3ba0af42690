using HaActors.Net.Model;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Outside the sites, an exception must match the path as it was sent, as in HAProxy.</summary>
public sealed class GuardConditionTests(RuleDriver driver) : IClassFixture<RuleDriver>
{
    private static readonly HttpCondition IsPublic = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Begin, ["/public/"], false);

    [Theory]
    [InlineData("/public/a", true)]
    [InlineData("/public//a%2Fb;c?d=%2e", true)]
    [InlineData("//public/admin", false)]
    [InlineData("/public%2Fa", false)]
    [InlineData("/public\\a", false)]
    [InlineData("/public/../admin", false)]
    public void Exception_holds_only_if_both_forms_of_the_path_match(string target, bool isAdmitted)
    {
        var deny = new HttpAction.Deny(403);
        var isPublicVariable = new HttpCondition.Text(HttpSubject.Variable, "txn.p", HttpMatch.Begin, ["/public/"], false);
        HttpRule[][] forms =
        [
            [new(new HttpCondition.Not(IsPublic), deny)],
            [new(IsPublic, new HttpAction.Allow()), new(null, deny)],
            [new(null, new HttpAction.SetVariable("txn.p", "%[path]")), new(new HttpCondition.Not(isPublicVariable), deny)],
        ];

        Assert.All(forms, rules => Assert.Equal(isAdmitted, driver.Apply(target, "Host: h", rules).Response is null));
    }
}
