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
    /// <summary>Returns null if the input ends before the last answer.</summary>
    public InitAnswers? Run(InitAnswers given)
    {
        var answers = Prompt(given, "--vip", "Virtual addresses, such as 10.0.0.100/24");
        if (given.Nodes.Count == 0)
            answers = Prompt(answers, "--node", "Addresses of the other nodes");
        answers = Prompt(answers, "--from", "Listen addresses, such as :80");
        return answers?.Switches.From.Count > 0 ? Prompt(answers, "--to", "Servers, such as 10.0.0.21:8080", isRequired: true) : answers;
    }

    private static InitAnswers WithAnswer(InitAnswers answers, string option, string[] values) => option switch
    {
        "--node" => answers with { Nodes = values },
        "--vip" => answers with { Switches = answers.Switches with { Vips = values } },
        "--from" => answers with { Switches = answers.Switches with { From = values } },
        _ => answers with { Switches = answers.Switches with { To = values } },
    };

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

            var answers = WithAnswer(before, option, values);
            var own = findErrors(answers).Where(error => error.Source.StartsWith($"{option} ", StringComparison.Ordinal)).ToList();
            foreach (var error in own)
                errors.WriteLine(PrintableText.From($"  {error.Value ?? error.Path}: {error.Rule.Replace(", in quotes", "")}"));
            if (own.Count == 0 && (values.Length > 0 || !isRequired))
                return answers;
        }

        return null;
    }
}
