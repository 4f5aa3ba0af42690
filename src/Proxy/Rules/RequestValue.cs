using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Syntax;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>From when on a value exists. Each scope also has the values of the earlier ones.</summary>
public enum ValueScope
{
    Connection,

    /// <summary>After the TLS handshake.</summary>
    Tls,

    /// <summary>A request or a response, each with its own value.</summary>
    Message,

    /// <summary>The request, also while its response is handled.</summary>
    Request,

    /// <summary>After an earlier rule, such as a login, has supplied it.</summary>
    Rules,
    Backend,
    Response,
}

/// <summary>How a value is compared and escaped. A new value is one of the first four; the others have rules of their own.</summary>
public enum ValueKind
{
    /// <summary>Has no control characters.</summary>
    Text,

    /// <summary>May have any bytes, so templates escape it. As in HAProxy, a missing one gets no default from a map.</summary>
    Bytes,
    Number,
    Address,
    Literal,
    Group,
    Source,
    Path,
    Query,
    Uri,
    Host,
    Cookie,
    Parameter,
    Header,
    FullHeader,
    Variable,
}

/// <summary>Writes a value without allocating. Returns false if it is missing.</summary>
internal delegate bool ValueWriter(scoped ref HeadWriter writer, scoped in MessageView message, byte[] argument, UriForm form);

/// <summary>A value that conditions, templates, keys and logs can read. <see cref="RequestValues"/> lists them.</summary>
public sealed record RequestValue : SyntaxEntry
{
    internal RequestValue(string syntax, string description, string example, ValueScope scope, ValueWriter write)
        : base(syntax, description, example) => (Scope, Write) = (scope, write);

    public ValueScope Scope { get; }

    public ValueKind Kind { get; internal init; }

    /// <summary>The login that verifies the value, if any.</summary>
    public LoginKinds Login { get; internal init; }

    internal ValueWriter Write { get; }

    /// <summary>Returns the argument as <see cref="Write"/> needs it, or throws FormatException.</summary>
    internal Func<string, string> Validate { get; init; } = argument => argument;

    /// <summary>Returns null for an unknown name. A hyphen may replace any underscore.</summary>
    public static RequestValue? Find(string name) => RequestValues.All.FirstOrDefault(each => each.Name == name.Replace('-', '_'));

    /// <param name="call">For example <c>hdr(Origin)</c>.</param>
    /// <exception cref="FormatException">The name or the argument is invalid.</exception>
    public static (RequestValue Value, byte[] Argument) Parse(string call)
    {
        var (word, argument) =
            call.IndexOf('(') is > 0 and var open && call.EndsWith(')') ? (call[..open], call[(open + 1)..^1]) : (call, "");
        if (Find(word) is not { } value || (!value.Syntax.Contains("[(") && value.Syntax.Contains('(') != (argument.Length > 0)))
            throw new KeywordException(word, "variable", RequestValues.All);
        argument = value.Validate(argument);
        var isWhole = value.Kind == ValueKind.Header && HeaderItems.IsSingleValued(argument);
        return (isWhole ? Find("fhdr")! : value, Encoding.ASCII.GetBytes(argument));
    }
}
