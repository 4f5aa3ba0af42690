using System.Diagnostics;
using HaActors.Host.Cli;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ServiceEnvironmentTests : CommandTest
{
    private const string Variable = "SERVICE_ENVIRONMENT_KEY", Secret = "a=b ü";

    private string Socket => Path.Combine(Files.Folder, "pbm.sock");

    [Theory]
    [InlineData($"respond = ${{{Variable}}}")]
    [InlineData($"respond = ${{?{Variable}}}")]
    public void Check_uses_the_variable_of_the_running_node_and_says_so(string keys) => WithNode(() =>
    {
        Assert.Equal(ExitStatus.Success, CheckCommand.Run(Write(keys), TestConfig.Machine, Output, Errors));

        Assert.Contains($"read {Variable} from the service's environment", $"{Errors}");
        Assert.DoesNotContain(Secret, $"{Output}{Errors}");
        Assert.Null(Environment.GetEnvironmentVariable(Variable));
    });

    [Fact]
    public void Only_the_variables_that_the_file_needs_and_the_command_lacks_are_borrowed() => WithNode(() =>
    {
        using var borrowed = ServiceEnvironment.Borrow(Write($"respond = ${{{Variable}}} ${{PATH}}"), Errors);

        Assert.Equal([Variable], borrowed.Names);
        Assert.Equal(Secret, Environment.GetEnvironmentVariable(Variable));
    });

    [Fact]
    public void Variable_that_the_node_lacks_too_stays_an_error() => WithNode(() => AssertRefused("MISSPELT_KEY"));

    [Fact]
    public void Error_without_a_node_names_the_environment_of_the_service() => AssertRefused(Variable);

    private void AssertRefused(string name)
    {
        Assert.Equal(ExitStatus.BadConfiguration, CheckCommand.Run(Write($"respond = ${{{name}}}"), TestConfig.Machine, Output, Errors));
        Assert.Matches($@"^\${{{name}}} is defined neither .* the service's environment.*node.conf:1\)", $"{Errors}");
    }

    private string Write(string keys) => Files.Write("node.conf", $"ha.sites.\":80\" {{ {keys} }}\nha.admin.pbm.socket = \"{Socket}\"");

    /// <summary>Only the node's socket and environment are used, so any process with both can take its place.</summary>
    private void WithNode(Action test)
    {
        const string Script = "import socket, sys; s = socket.socket(socket.AF_UNIX); s.bind(sys.argv[1]); s.listen(); print(); input()";
        Needs.Program("python3", "python3");
        using var node = Process.Start(new ProcessStartInfo("python3", ["-uc", Script, Socket])
        {
            Environment = { [Variable] = Secret, ["UNUSED_KEY"] = "unused" },
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            node.StandardOutput.ReadLine();
            test();
        }
        finally
        {
            node.Kill();
        }
    }
}
