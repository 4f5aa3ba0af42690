using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// A boolean condition. A part that cannot be imported is <see cref="Unknown"/> and can later be replaced by true or false, whichever does
/// not weaken access control (<see cref="Approximate"/>). The factory methods simplify the formulas that they build.
/// </summary>
internal abstract record Formula
{
    public static readonly Formula True = new Constant(true);
    public static readonly Formula False = new Constant(false);

    /// <summary>A comparison key that is equal for structurally identical formulas.</summary>
    public abstract string Key { get; }

    /// <summary>The parts that cannot be imported, in HAProxy syntax.</summary>
    public virtual IEnumerable<Unknown> Unknowns => [];

    public bool IsExact => !Unknowns.Any();

    /// <summary>The unknown parts with their reasons, for use in a warning.</summary>
    public string UnknownReasons => string.Join("; ", Unknowns.Select(unknown => $"{unknown.SourceText}: {unknown.Reason}").Distinct());

    /// <summary>The first specific cause among the unknown parts.</summary>
    public BlockerCause UnknownCause => Unknowns.Select(part => part.Cause).FirstOrDefault(cause => cause != BlockerCause.Unsupported);

    /// <summary>The ACLs that the formula refers to.</summary>
    public virtual IEnumerable<ImportedAcl> Acls => [];

    /// <summary>
    /// Replaces each unknown part by the constant that makes the formula match more often if <c>widen</c> is true, and less often if it is
    /// false.
    /// </summary>
    public abstract Formula Approximate(bool widen);

    /// <summary>True if the two formulas provably cannot both be true for the same request.</summary>
    public virtual bool Excludes(Formula other) => other is Any or All ? other.Excludes(this) : this == False || other == False;

    /// <summary>Formats the formula as a HaActors condition; empty if it is always true.</summary>
    /// <param name="name">Returns the name of an ACL.</param>
    public abstract string Write(Func<ImportedAcl, string> name);

    /// <summary>Returns the result for given results of the ACLs. The formula must be exact.</summary>
    public bool Evaluate(Func<ImportedAcl, bool> matches) => this switch
    {
        AclTest test => matches(test.Acl),
        Negation negation => !negation.Part.Evaluate(matches),
        All all => all.Parts.All(part => part.Evaluate(matches)),
        Any any => any.Parts.Any(part => part.Evaluate(matches)),
        _ => this == True,
    };

    /// <summary>True if the part is one of the conditions that must all hold.</summary>
    public bool Requires(Formula part) => And(this, Not(part)) == False;

    /// <summary>Like <see cref="Not"/>, but moves the negation inside, which reads better in a list of exceptions.</summary>
    public Formula Invert() => this switch
    {
        All all => Or(all.Parts.Select(part => part.Invert())),
        Any any => And(any.Parts.Select(part => part.Invert())),
        _ => Not(this),
    };

    public static Formula And(params IEnumerable<Formula> parts)
    {
        var (all, keys) = (new List<Formula>(), new HashSet<string>());
        foreach (var part in parts.SelectMany(part => part is All inner ? inner.Parts : [part]))
        {
            if (part == False || keys.Contains(Not(part).Key))
                return False;
            if (part != True && keys.Add(part.Key))
                all.Add(part);
        }

        // "p and not q" reduces to p if p excludes q.
        var positive = all.FindAll(part => part is not Negation);
        all.RemoveAll(part => part is Negation { Part: var not } && positive.Exists(other => other.Excludes(not)));
        return all.Count switch { 0 => True, 1 => all[0], _ => new All([.. all]) };
    }

    public static Formula Or(params IEnumerable<Formula> parts)
    {
        var (any, keys) = (new List<Formula>(), new HashSet<string>());
        foreach (var part in parts.SelectMany(part => part is Any inner ? inner.Parts : [part]))
        {
            if (part == True || keys.Contains(Not(part).Key))
                return True;
            if (part != False && keys.Add(part.Key))
                any.Add(part);
        }

        // "p or (not p and q)" reduces to "p or q".
        for (var i = 0; i < any.Count; i++)
        {
            if (any[i] is All all && all.Parts.Where(part => keys.Contains(Not(part).Key)).ToArray() is { Length: > 0 } redundant)
                return Or(any.Select((part, index) => index == i ? And(all.Parts.Except(redundant)) : part).ToArray());
        }

        return any.Count switch { 0 => False, 1 => any[0], _ => new Any([.. any]) };
    }

    public static Formula Not(Formula part) => part switch
    {
        Constant known => known.Value ? False : True,
        Negation negation => negation.Part,
        _ => new Negation(part),
    };

    public sealed override string ToString() => Key;

    private sealed record Constant(bool Value) : Formula
    {
        public override string Key => Value ? "true" : "false";

        public override Formula Approximate(bool widen) => this;

        public override string Write(Func<ImportedAcl, string> name) => "";
    }

    /// <summary>A formula that is true if one ACL matches.</summary>
    internal sealed record AclTest(ImportedAcl Acl) : Formula
    {
        /// <param name="name">The ACL name; empty to generate one from the criterion.</param>
        public static Formula Create(string name, ImmutableArray<AclLine> lines, Statement at) =>
            new AclTest(new ImportedAcl(name.Length > 0 ? name : ImportedAcl.NameFor(lines[0]), lines, [.. lines.Select(_ => at)]));

        public override string Key => Acl.Key;

        public override IEnumerable<ImportedAcl> Acls => [Acl];

        public override Formula Approximate(bool widen) => this;

        public override bool Excludes(Formula other) => other is AclTest test ? Acl.Excludes(test.Acl) : base.Excludes(other);

        public override string Write(Func<ImportedAcl, string> name) => name(Acl);
    }

    /// <param name="SourceText">The test in HAProxy syntax.</param>
    /// <param name="IdentifiesClient">True if it tests the client's identity, and so is used for access control.</param>
    internal sealed record Unknown(string SourceText, bool IdentifiesClient) : Formula
    {
        /// <summary>Why the test cannot be imported, and what to do about it.</summary>
        public string Reason { get; init; } = "this condition is not supported";

        /// <summary>True if the test is always false in HAProxy.</summary>
        public bool NeverMatches { get; init; }

        public BlockerCause Cause { get; init; }

        public override string Key => $"? {SourceText}";

        public override IEnumerable<Unknown> Unknowns => [this];

        public override Formula Approximate(bool widen) => widen ? True : False;

        public override string Write(Func<ImportedAcl, string> name) => throw new InvalidOperationException(SourceText);
    }

    private sealed record Negation(Formula Part) : Formula
    {
        public override string Key { get; } = $"not ( {Part.Key} )";

        public override IEnumerable<Unknown> Unknowns => Part.Unknowns;

        public override IEnumerable<ImportedAcl> Acls => Part.Acls;

        public override Formula Approximate(bool widen) => Not(Part.Approximate(!widen));

        public override string Write(Func<ImportedAcl, string> name) =>
            Part is AclTest ? $"not {Part.Write(name)}" : $"not ( {Part.Write(name)} )";
    }

    private sealed record All(ImmutableArray<Formula> Parts) : Formula
    {
        public override string Key { get; } = $"( {string.Join(" and ", Parts.Select(part => part.Key))} )";

        public override IEnumerable<Unknown> Unknowns => Parts.SelectMany(part => part.Unknowns);

        public override IEnumerable<ImportedAcl> Acls => Parts.SelectMany(part => part.Acls);

        public override Formula Approximate(bool widen) => And(Parts.Select(part => part.Approximate(widen)));

        public override bool Excludes(Formula other) => Parts.Any(part => part.Excludes(other));

        public override string Write(Func<ImportedAcl, string> name) =>
            string.Join(" and ", Parts.Select(part => part is Any ? $"( {part.Write(name)} )" : part.Write(name)));
    }

    private sealed record Any(ImmutableArray<Formula> Parts) : Formula
    {
        public override string Key { get; } = $"( {string.Join(" or ", Parts.Select(part => part.Key))} )";

        public override IEnumerable<Unknown> Unknowns => Parts.SelectMany(part => part.Unknowns);

        public override IEnumerable<ImportedAcl> Acls => Parts.SelectMany(part => part.Acls);

        public override Formula Approximate(bool widen) => Or(Parts.Select(part => part.Approximate(widen)));

        public override bool Excludes(Formula other) => Parts.All(part => part.Excludes(other));

        public override string Write(Func<ImportedAcl, string> name) => string.Join(" or ", Parts.Select(part => part.Write(name)));
    }
}
