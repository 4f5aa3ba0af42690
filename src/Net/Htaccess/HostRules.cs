namespace HaActors.Net.Htaccess;

/// <summary>The lines Order, Allow, Deny and Satisfy of a section (mod_access_compat). Complete before their first evaluation.</summary>
internal sealed class HostRules
{
    private readonly Clients _allowed = new(), _denied = new();
    private Condition _deniesByDefault = Condition.Never;

    /// <summary>True for Satisfy any, with which these lines or the Require lines suffice.</summary>
    public Condition NeedsOnlyOne { get; private set; } = Condition.Never;

    /// <summary>Returns false if the line names clients that the node cannot recognize.</summary>
    /// <param name="words">In lower case.</param>
    /// <param name="methods">Those of an enclosing Limit.</param>
    public bool Add(string[] words, Condition methods)
    {
        switch (words)
        {
            case ["order", var order, ..]:
                _deniesByDefault = Set(_deniesByDefault, order.Split(',')[0] is "allow" or "mutual-failure");
                return true;
            case ["satisfy", var choice, ..]:
                NeedsOnlyOne = Set(NeedsOnlyOne, choice == "any");
                return true;
            default:
                return (words[0] == "allow" ? _allowed : _denied).Add(words[(words[1] == "from" ? 2 : 1)..], methods);
        }

        Condition Set(Condition previous, bool value) => value ? previous | methods : previous & !methods;
    }

    /// <param name="hasLogin">True if the Require lines have a login, which an unknown exception does not open.</param>
    public Truth Admits(HtaccessTarget target, bool hasLogin)
    {
        var allowed = _allowed.Evaluate(target);
        var denied = _denied.Evaluate(target);
        if (hasLogin && NeedsOnlyOne != Condition.Never)
            allowed = allowed.IfCertain;
        return _deniesByDefault.Evaluate(target).Choose(allowed & !denied, allowed | !denied);
    }

    private sealed class Clients
    {
        private readonly List<Condition> _conditions = [];
        private readonly Dictionary<Condition, NetworkList> _networks = [];     // by their methods

        public bool Add(string[] words, Condition methods)
        {
            var isKnown = true;
            foreach (var word in words)
            {
                if (ParseName(word) is { } condition)
                {
                    _conditions.Add(methods & condition);
                    isKnown &= condition.IsKnown;
                }
                else
                {
                    GetNetworks(methods).Add(word == "localhost" ? NetworkList.Loopback : [word]);
                }
            }

            return isKnown;
        }

        public Truth Evaluate(HtaccessTarget target) => Truth.Any(_conditions.ConvertAll(condition => condition.Evaluate(target)));

        /// <summary>Returns null for an address.</summary>
        private static Condition? ParseName(string word) => word switch
        {
            "all" => Condition.Always,
            "none" => Condition.Never,
            ['e', 'n', 'v', '=', '!', .. var name] => !Condition.ForVariable(name),
            ['e', 'n', 'v', '=', .. var name] => Condition.ForVariable(name),
            _ when word == "localhost" || word.Contains(':') || !word.Any(char.IsAsciiLetter) => null,
            _ => Condition.Unknown,
        };

        private NetworkList GetNetworks(Condition methods)
        {
            if (_networks.TryGetValue(methods, out var known))
                return known;
            var networks = _networks[methods] = new NetworkList();
            _conditions.Add(methods & new Condition(_ => networks.Value));
            return networks;
        }
    }
}
