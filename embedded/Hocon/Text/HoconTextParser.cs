namespace HaActors.Embedded.HoconText;

/// <summary>Reads HOCON text by recursive descent: objects and their fields here, values in ValueReader.</summary>
internal sealed class HoconTextParser
{
    private readonly TextCursor _cursor;
    private readonly IncludeReader? _include;
    private readonly List<string> _includeChain;
    private readonly IReadOnlyList<string> _prefix;
    private readonly ValueReader _values;

    /// <summary>The keys of the objects that enclose the cursor.</summary>
    private readonly List<string> _path;

    private HoconTextParser(string text, string? source, IncludeReader? include, List<string> includeChain, IReadOnlyList<string> prefix)
    {
        _cursor = new TextCursor(text, source);
        _include = include;
        _includeChain = includeChain;
        _prefix = prefix;
        _path = [.. prefix];
        _values = new ValueReader(_cursor, prefix, ReadObject);
    }

    /// <param name="include">Reads includes; without it an include is an error.</param>
    /// <exception cref="HoconTextException">The text is not HOCON, an include fails or a substitution has no value.</exception>
    public static ObjectNode Parse(string text, IncludeReader? include = null)
    {
        var parser = new HoconTextParser(text, null, include, [], []);
        return new Resolver(parser.ReadRoot(text)).Resolve();
    }

    private ObjectTerm ReadRoot(string text)
    {
        if (text.Length > Limits.MaxCharacters)
            throw _cursor.Error($"text is longer than {Limits.MaxCharacters} characters");
        _cursor.SkipLines();
        ObjectTerm root;
        if (_cursor.Current == '{')
        {
            root = ReadObject();
            _cursor.SkipLines();
        }
        else
        {
            root = new ObjectTerm(_cursor.Mark());
            ReadFields(root);
        }

        if (!_cursor.AtEnd)
        {
            throw _cursor.Error(
                _cursor.Current == '}' ? "'}' has no matching '{'" : $"{_cursor.Describe()} after the end of the root object");
        }

        return root;
    }

    private ObjectTerm ReadObject()
    {
        var position = _cursor.Mark();
        _cursor.TrySkip('{');
        var fields = new ObjectTerm(position);
        ReadFields(fields);
        if (!_cursor.TrySkip('}'))
            throw _cursor.Error("'{' is not closed", position);
        return fields;
    }

    /// <summary>Fields up to a closing brace or the end; each ends with a line end, one comma, or both.</summary>
    private void ReadFields(ObjectTerm into)
    {
        _cursor.SkipLines();
        while (!_cursor.AtEnd && _cursor.Current != '}')
        {
            if (!TryReadInclude(into))
                ReadField(into);
            var newLine = _cursor.SkipLines();
            var comma = _cursor.TrySkip(',');
            if (comma)
                _cursor.SkipLines();
            if (!newLine && !comma && !_cursor.AtEnd && _cursor.Current != '}')
                throw _cursor.Error($"expected a comma, a line end or '}}' after a value, found {_cursor.Describe()}");
        }
    }

    private void ReadField(ObjectTerm into)
    {
        var position = _cursor.Mark();
        var keys = _values.ReadPath("key");
        _cursor.SkipLines();
        var append = _cursor.TrySkip("+=");
        if (!append && _cursor.Current != '{' && !_cursor.TrySkip('=') && !_cursor.TrySkip(':'))
            throw _cursor.Error($"expected '=', ':', '+=' or '{{' after the key '{FirstWord(keys)}', found {_cursor.Describe()}");
        _cursor.SkipLines();

        var owner = into;
        for (var i = 0; i < keys.Count - 1; i++)
            owner = Descend(owner, keys[i], position);
        _path.AddRange(keys);
        if (_path.Count > Limits.MaxDepth)
            throw _cursor.Error($"objects are nested deeper than {Limits.MaxDepth}", position);
        var value = _values.ReadValue(() => FirstWord(keys));
        if (append)
        {
            var before = new SubstitutionTerm([.. _path], [], optional: true, _cursor.Source, position);
            value = new ConcatenationTerm([before, new ArrayTerm([value], value.Position)], _cursor.Source, position);
        }

        owner.GetOrAdd(keys[^1]).Assign(AppendTerm.TryCreate(value, _path) ?? value);
        _path.RemoveRange(_path.Count - keys.Count, keys.Count);
    }

    /// <summary>
    /// Returns the key up to its first space, for an error message. The rest is probably a value without its '=', and may be a password.
    /// </summary>
    private static string FirstWord(IReadOnlyList<string> keys)
    {
        var whole = keys.TakeWhile(key => !key.Any(char.IsWhiteSpace)).ToList();
        return KeyPath.Format(whole.Count == keys.Count ? keys : [.. whole, keys[whole.Count].Split()[0]]);
    }

    /// <summary>Returns the object for one key of a dotted path, layered over the key's previous value.</summary>
    private static ObjectTerm Descend(ObjectTerm owner, string key, TextCursor.Place position)
    {
        var field = owner.GetOrAdd(key);
        field.Assign(new ObjectTerm(position));
        return (ObjectTerm)field.Layers[^1];
    }

    private bool TryReadInclude(ObjectTerm into)
    {
        if (IncludeStatement.TryRead(_cursor) is not { } statement)
            return false;
        if (_include == null)
            throw _cursor.Error($"include \"{statement.Name}\" can't be read here", statement.Position);
        var label = $"{statement.Kind} \"{statement.Name}\"";
        if (_includeChain.Contains(label))
            throw _cursor.Error($"include \"{statement.Name}\" includes itself", statement.Position);
        if (_includeChain.Count >= Limits.MaxIncludeDepth)
            throw _cursor.Error($"includes are nested deeper than {Limits.MaxIncludeDepth}", statement.Position);

        var text = _include(statement.Kind, statement.Name);
        if (text == null)
        {
            if (statement.Required)
                throw _cursor.Error($"required include \"{statement.Name}\" was not found", statement.Position);
            return true;
        }

        var parser = new HoconTextParser(text, statement.Name, _include, [.. _includeChain, label], [.. _path]);
        foreach (var field in parser.ReadRoot(text).Fields)
        {
            foreach (var layer in field.Layers)
                into.GetOrAdd(field.Key).Assign(layer);
        }
        return true;
    }
}
