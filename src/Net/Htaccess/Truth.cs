namespace HaActors.Net.Htaccess;

/// <summary>
/// The value of a condition for one path. It may depend on the client, and on what the node does not evaluate, such as a header. The three
/// constants are singletons. Immutable.
/// </summary>
internal sealed class Truth
{
    public static readonly Truth True = new(ClientTest.True, ClientTest.True);
    public static readonly Truth False = new(ClientTest.False, ClientTest.False);
    public static readonly Truth Unknown = new(ClientTest.False, ClientTest.True);

    private Truth(ClientTest certain, ClientTest possible) => (Certain, Possible) = (certain, possible);

    /// <summary>The clients for which the condition is true, whatever its unknown parts are.</summary>
    public ClientTest Certain { get; }

    /// <summary>The clients for which it may be true.</summary>
    public ClientTest Possible { get; }

    /// <summary>The same, but false where it is unknown.</summary>
    public Truth IfCertain => Of(Certain);

    public static Truth Of(bool value) => value ? True : False;

    public static Truth Of(ClientTest test) => Of(test, test);

    public static Truth Of(ClientTest certain, ClientTest possible)
    {
        if (certain == ClientTest.True || possible == ClientTest.False)
            return Of(certain == ClientTest.True);
        return certain == ClientTest.False && possible == ClientTest.True ? Unknown : new Truth(certain, possible);
    }

    public static Truth operator !(Truth value) => Of(ClientTest.Not(value.Possible), ClientTest.Not(value.Certain));

    public static Truth operator &(Truth one, Truth other)
    {
        if (one == True || other == False)
            return other;
        if (other == True || one == False)
            return one;
        return Of(ClientTest.All(one.Certain, other.Certain), ClientTest.All(one.Possible, other.Possible));
    }

    public static Truth operator |(Truth one, Truth other)
    {
        if (one == False || other == True)
            return other;
        if (other == False || one == True)
            return one;
        return Of(ClientTest.Any(one.Certain, other.Certain), ClientTest.Any(one.Possible, other.Possible));
    }

    /// <summary>Unlike a chain of operators, this does not become deeper with each part.</summary>
    public static Truth Any(List<Truth> parts) => parts.Count switch
    {
        0 => False,
        1 => parts[0],
        _ => Of(ClientTest.Any([.. parts.Select(part => part.Certain)]), ClientTest.Any([.. parts.Select(part => part.Possible)])),
    };

    /// <inheritdoc cref="Any"/>
    public static Truth All(List<Truth> parts) => parts.Count switch
    {
        0 => True,
        1 => parts[0],
        _ => Of(ClientTest.All([.. parts.Select(part => part.Certain)]), ClientTest.All([.. parts.Select(part => part.Possible)])),
    };

    /// <summary>Returns one value where this is true, and the other where it is false. Where both agree, this need not be known.</summary>
    public Truth Choose(Truth ifTrue, Truth ifFalse)
    {
        if (this == True || this == False)
            return this == True ? ifTrue : ifFalse;
        return (this & ifTrue) | (!this & ifFalse) | (ifTrue & ifFalse);
    }
}
