using HaActors.Net.Model;
using HaActors.Proxy.Actions;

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
        var deny = new DenyAction(403);
        var isPublicVariable = new HttpCondition.Text(HttpSubject.Variable, "txn.p", HttpMatch.Begin, ["/public/"], false);
        var hasFlag = new HttpCondition.Text(HttpSubject.Variable, "txn.f", HttpMatch.Exact, ["1"], false);
        var setFlag = new SetVariableAction("txn.f", "1");
        HttpRule[][] forms =
        [
            [new(new HttpCondition.Not(IsPublic), deny)],
            [new(IsPublic, new AllowAction()), new(null, deny)],
            [new(null, new SetVariableAction("txn.p", "%[path]")), new(new HttpCondition.Not(isPublicVariable), deny)],
            [new(IsPublic, setFlag), new(new HttpCondition.Not(hasFlag), deny)],
            [new(new HttpCondition.Not(IsPublic), setFlag), new(hasFlag, deny)],
            [new(null, setFlag), new(IsPublic, new SetVariableAction("txn.f", "0")), new(hasFlag, deny)],
        ];

        Assert.All(forms, rules => Assert.Equal(isAdmitted, driver.Apply(target, "Host: h", rules).Response is null));
    }
}
