using System.Text.Json;
using HaActors.Net.Native.Lua;

namespace HaActors.Proxy.Scripts.Library;

/// <summary>Turns JSON into Lua values, for <c>ha.from_json</c>. Null becomes nil.</summary>
internal static class JsonDecoder
{
    private const int MaxDepth = 32;
    private const int TokensPerCheck = 64;

    /// <summary>Pushes nil for a text that is not valid.</summary>
    public static int Push(LuaState lua, ReadOnlySpan<byte> text, Span<byte> buffer)
    {
        // A table and a key for each level, and a value.
        lua.Reserve((2 * MaxDepth) + 2);
        var top = lua.Top;
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = MaxDepth });
        var tokens = 0;
        try
        {
            reader.Read();
            PushValue(lua, ref reader, buffer, ref tokens);
            // Throws if more than white space follows.
            reader.Read();
            return 1;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or FormatException)
        {
            lua.Top = top;
            return lua.PushNil();
        }
    }

    private static void PushValue(LuaState lua, scoped ref Utf8JsonReader reader, scoped Span<byte> buffer, scoped ref int tokens)
    {
        // Once the time is up, the next SetField throws.
        if (++tokens % TokensPerCheck == 0)
            lua.HasTime();
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject or JsonTokenType.StartArray:
                PushTable(lua, ref reader, buffer, ref tokens);
                break;
            case JsonTokenType.String or JsonTokenType.PropertyName:
                lua.Push(buffer[..reader.CopyString(buffer)]);
                break;
            case JsonTokenType.Number when reader.TryGetInt64(out var whole):
                lua.Push(whole);
                break;
            case JsonTokenType.Number:
                lua.Push(reader.GetDouble());
                break;
            case JsonTokenType.True or JsonTokenType.False:
                lua.Push(reader.GetBoolean());
                break;
            default:
                lua.PushNil();
                break;
        }
    }

    private static void PushTable(LuaState lua, scoped ref Utf8JsonReader reader, scoped Span<byte> buffer, scoped ref int tokens)
    {
        lua.PushTable();
        for (var index = 1; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
        {
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                PushValue(lua, ref reader, buffer, ref tokens);
                reader.Read();
            }
            else
            {
                lua.Push(index);
            }

            PushValue(lua, ref reader, buffer, ref tokens);
            lua.SetField();
        }
    }
}
