using HaActors.Config;
using HaActors.Host.State;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

/// <summary>Which starts accept a setting that needs a decision.</summary>
public sealed class UndecidedSettingsTests : IDisposable
{
    private const string Decided = """
        ha.node { name = h1, interface = eth0, address = 10.77.0.11 }
        ha.services.a { listen = 7000, to = "10.77.0.21" }
        ha.services.b { listen = 7001, to = "10.77.0.21" }

        """;

    private const string First = "ha.services.a.allow = []\n", Second = "ha.services.b.allow = []\n";

    private const string RecordOfTheLastRelease = "haactors-undecided 1\n";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void First_start_is_refused_each_time()
    {
        Assert.Null(Start(First));
        Assert.Null(Start(First));
        Assert.Null(UndecidedSettings.RefuseNew(Read(First), stateFolder: null).Settings);
    }

    [Theory]
    [InlineData("incidents.json", "")]
    [InlineData("undecided", RecordOfTheLastRelease)]
    public void Node_of_an_earlier_release_starts_with_a_warning_and_only_with_the_same_settings(string file, string content)
    {
        _files.Write(file, content);

        Assert.Equal(["ha.services.a.allow"], Start(First));
        Assert.Null(Start(First + Second));
        Assert.Equal(["ha.services.a.allow"], Start(First));
    }

    [Fact]
    public void Setting_cannot_return_at_a_start_once_it_is_decided()
    {
        _files.Write("incidents.json", "");
        Assert.NotNull(Start(First));

        Assert.Equal([], Start(""));

        Assert.Null(Start(First));
    }

    [Fact]
    public void Node_that_has_run_the_last_release_again_starts_with_a_warning()
    {
        Assert.Equal([], Start(""));
        _files.Write("undecided", RecordOfTheLastRelease);

        Assert.Equal(["ha.services.a.allow"], Start(First));
    }

    [Fact]
    public void Variable_that_is_lost_with_the_upgrade_opens_nothing()
    {
        _files.Write("undecided", RecordOfTheLastRelease);

        Assert.Null(Start("ha.services.a.allow = ${?HA_TEST_UNSET}\n"));
    }

    [Fact]
    public void Damaged_record_admits_no_setting()
    {
        _files.Write("undecided", "damaged");

        Assert.Null(Start(First));
    }

    private ConfigResult Read(string more) =>
        new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadFile(_files.Write("node.conf", Decided + more), revision: 1);

    /// <returns>The keys of which the status warns, or null if the start is refused.</returns>
    private List<string>? Start(string more)
    {
        var read = UndecidedSettings.RefuseNew(Read(more), _files.Folder);
        if (read.Settings is null)
            return null;

        var problems = new NodeProblems(TimeProvider.System);
        using var state = new StoredState(_files.Folder, problems, NullLogger.Instance);
        new UndecidedSettings(state.OpenUndecided(), problems, NullLogger.Instance).Update(read);
        return [.. problems.Current.Where(problem => problem.Kind == ProblemKind.Undecided).Select(problem => problem.Subject)];
    }
}
