using HaActors.Config;
using HaActors.Net.Common;

namespace HaActors.Host.Cli.Setup;

/// <summary>The values that <c>haactors init</c> needs for the first node.</summary>
/// <param name="Nodes">Addresses of the other nodes.</param>
internal sealed record InitAnswers(IReadOnlyList<string> Nodes, ServiceSwitches Switches);

/// <summary>The questions of <c>haactors init</c>. A question is repeated until its answer is valid.</summary>
/// <param name="findErrors">Validates the configuration that the answers so far would produce.</param>
internal sealed class InitDialog(
    TextReader input, TextWriter output, TextWriter errors, Func<InitAnswers, IEnumerable<ConfigError>> findErrors)
{
    // A site or service is valid only with a server, and is validated before the question for its servers.
    private const string PlaceholderServer = "192.0.2.1:80";

    /// <summary>Returns null if the input ends before the last answer.</summary>
    public InitAnswers? Run(InitAnswers given)
    {
        var answers = Prompt(given, "--vip", "Virtual addresses, such as 10.0.0.100/24");
        if (given.Nodes.Count == 0)
            answers = Prompt(answers, "--node", "Addresses of the other nodes");
        answers = Prompt(answers, "--from", "Listen addresses, such as :25, or the name of a web site, such as shop.example.com");
        if (answers?.Switches is { Site: null, From: [] })
            return answers;
        if (answers?.Switches.Site is not null)
            output.WriteLine("The site gets its certificate from Let's Encrypt, whose terms you accept.");
        return Prompt(answers, "--to", "Servers, such as 10.0.0.21:8080", isRequired: true);
    }

    private static InitAnswers WithAnswer(InitAnswers answers, string option, string[] values) => option switch
    {
        "--node" => answers with { Nodes = values },
        "--vip" => answers with { Switches = answers.Switches with { Vips = values } },
        "--from" when values is [var name] && IsSiteName(name) && answers.Switches.Mode is "tcp" or "http" =>
            answers with { Switches = answers.Switches with { Site = new SiteSwitches(name, ""), To = [PlaceholderServer] } },
        "--from" => answers with { Switches = answers.Switches with { From = values, To = values is [] ? [] : [PlaceholderServer] } },
        _ => answers with { Switches = answers.Switches with { To = values } },
    };

    /// <summary>A listen address always has a port, so no answer can be both.</summary>
    private static bool IsSiteName(string answer) => !answer.Contains(':') && answer.Contains('.') && answer.Any(char.IsLetter);

    /// <param name="option">
    /// The command-line switch that corresponds to the question. Validation errors for the answer have this switch as their source.
    /// </param>
    private InitAnswers? Prompt(InitAnswers? before, string option, string question, bool isRequired = false)
    {
        while (before is not null)
        {
            output.Write(isRequired ? $"{question}: " : $"{question} (empty: none): ");
            if (input.ReadLine()?.Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries) is not { } values)
            {
                errors.WriteLine("haactors: the input ended, so nothing was written");
                break;
            }

            if (isRequired && values.Length == 0)
                continue;
            var answers = WithAnswer(before, option, values);
            // A site and its servers are written on one line, so their errors have the same source.
            var source = answers.Switches.Site is null ? $"{option} " : "--site ";
            var own = findErrors(answers).Where(error => error.Source.StartsWith(source, StringComparison.Ordinal)).ToList();
            foreach (var error in own)
                errors.WriteLine(PrintableText.From($"  {error.Value ?? error.Path}: {error.Rule.Replace(", in quotes", "")}"));
            if (own.Count == 0)
                return answers;
        }

        return null;
    }
}
