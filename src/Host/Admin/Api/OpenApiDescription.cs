using System.Text.Json;
using System.Text.Json.Nodes;
using HaActors.Host.Admin.Management;

namespace HaActors.Host.Admin.Api;

/// <summary>Describes the operations in OpenAPI 3.0, the version that most client generators support.</summary>
internal sealed class OpenApiDescription
{
    private readonly JsonObject _schemas = [];

    public static JsonNode Create(IEnumerable<ApiOperation> operations) => new OpenApiDescription().Describe(operations);

    private JsonNode Describe(IEnumerable<ApiOperation> operations)
    {
        var paths = new JsonObject();
        foreach (var operation in operations)
        {
            paths[operation.Path] = operation.IsQuery
                ? ToJson(new { get = DescribeQuery(operation) })
                : ToJson(new { post = DescribeChange(operation) });
            if (operation.Path == EventStream.QueryPath)
                paths[EventStream.Path] = ToJson(new { get = DescribeStream(operation) });
        }

        return ToJson(new
        {
            openapi = "3.0.3",
            info = new
            {
                title = "HaActors",
                version = "1",
                description = "The queries and commands of pbm. Later releases may add operations, parameters and properties.",
                license = new { name = "Apache-2.0", url = "https://www.apache.org/licenses/LICENSE-2.0" },
            },
            servers = new[] { new { url = "/" } },
            security = new[] { new { token = Array.Empty<string>() } },
            paths,
            components = new { securitySchemes = new { token = new { type = "http", scheme = "bearer" } }, schemas = _schemas },
        });
    }

    private JsonNode DescribeQuery(ApiOperation operation)
    {
        var items = operation.Command.RowType is { } row ? SchemaOf(row) : ToJson(new { type = "object" });
        var success = DescribeResponse("The rows.", ApiResponses.ContentType, ToJson(new { type = "array", items }));
        success["headers"] = new JsonObject
        {
            ["ETag"] = ToJson(new { description = "For If-Match in a later change.", schema = SchemaOf(typeof(string)) }),
            [RestApi.WarningHeader] = ToJson(new { description = "Present if rows are missing.", schema = SchemaOf(typeof(string)) }),
        };
        return DescribeOperation(operation.Command, success, operation.Parameters.Select(argument =>
            new { name = argument.Name, @in = "query", required = argument.IsRequired, schema = SchemaOf(argument) }));
    }

    private JsonNode DescribeStream(ApiOperation tail)
    {
        var stream =
            DescribeQuery(new(tail.Command with { Name = "stream", Description = "Sends recent events, then new ones as they occur." }));
        stream["responses"]!["200"] = DescribeResponse(
            "Server-sent events with an EventRow as data.", EventStream.ContentType, ToJson(new { type = "string", format = "binary" }));
        return stream;
    }

    private JsonNode DescribeChange(ApiOperation operation)
    {
        var change = DescribeOperation(
            operation.Command,
            DescribeResponse("The requested state holds.", ApiResponses.ContentType, SchemaOf(typeof(ChangeResponse))),
            [new { name = "If-Match", @in = "header", description = "The ETag of an earlier query.", schema = SchemaOf(typeof(string)) }]);
        var body = ObjectSchemaOf(operation.Parameters.Select(argument => (argument.Name, SchemaOf(argument))));
        body["additionalProperties"] = false;
        var required = operation.Parameters.Where(argument => argument.IsRequired).Select(argument => argument.Name).ToList();
        if (required.Count > 0)
            body["required"] = ToJson(required);
        var content = DescribeContent(ApiResponses.ContentType, RegisterSchema($"{OperationIdOf(operation.Command)}Request", body));
        change["requestBody"] = ToJson(new { required = required.Count > 0, content });
        change["responses"]!["412"] = DescribeProblem("The state has changed since the query that returned the ETag.");
        return change;
    }

    private JsonNode DescribeOperation(PbmCommand command, JsonNode success, IEnumerable<object> parameters) => ToJson(new
    {
        operationId = JsonNamingPolicy.CamelCase.ConvertName(OperationIdOf(command)),
        summary = command.Description,
        description = $"Needs a token of level {command.LevelText}.",
        tags = new[] { command.Palette },
        parameters,
        responses = new JsonObject
        {
            ["200"] = success,
            ["401"] = DescribeProblem("The token is missing or wrong."),
            ["422"] = DescribeProblem("The node has rejected the command, or the command has failed."),
            ["default"] = DescribeProblem("Any other error. After status 503, try again or use another node."),
        },
    });

    private JsonNode DescribeProblem(string description) =>
        DescribeResponse(description, ProblemResponse.ContentType, SchemaOf(typeof(ProblemResponse)));

    private JsonNode SchemaOf(Type type)
    {
        if (type.IsEnum)
            return SchemaOf(typeof(string));
        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            var schema = SchemaOf(underlying);
            schema["nullable"] = true;
            return schema;
        }

        var contract = JsonSerializerOptions.Web.GetTypeInfo(type);
        return Type.GetTypeCode(type) switch
        {
            TypeCode.String or TypeCode.DateTime => ToJson(new { type = "string" }),
            TypeCode.Boolean => ToJson(new { type = "boolean" }),
            TypeCode.Double => ToJson(new { type = "number", format = "double" }),
            not TypeCode.Object => ToJson(new { type = "integer", format = "int64" }),
            _ when contract.ElementType is { } element => ToJson(new { type = "array", items = SchemaOf(element) }),
            _ => RegisterSchema(type.Name, ObjectSchemaOf(
                from property in contract.Properties
                where property.Get is not null
                select (property.Name, SchemaOf(property.PropertyType)))),
        };
    }

    private static JsonNode SchemaOf(Argument argument)
    {
        if (argument.IsRepeatable)
            return ToJson(new { type = "array", items = new { type = "string" }, description = argument.Description });
        var isFlag = argument.IsFlag;
        var description = isFlag ? argument.Description.Replace("yes:", "true:").Replace("no:", "false:") : argument.Description;
        var schema = ToJson(new { type = isFlag ? "boolean" : "string", description });
        if (argument is { IsRequired: false, Values: [var first, ..] })
            schema["default"] = isFlag ? first == "yes" : first;
        return schema;
    }

    private JsonObject RegisterSchema(string name, JsonNode schema)
    {
        _schemas[name] = schema;
        return new JsonObject { ["$ref"] = $"#/components/schemas/{name}" };
    }

    /// <summary>Converts a command name to an operation id. For example, <c>lb set-server</c> becomes LbSetServer.</summary>
    private static string OperationIdOf(PbmCommand command) =>
        string.Concat($"{command}".Split(' ', '-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static JsonNode ObjectSchemaOf(IEnumerable<(string, JsonNode)> properties) =>
        ToJson(new { type = "object", properties = properties.ToDictionary() });

    private static JsonNode DescribeResponse(string description, string type, JsonNode schema) =>
        ToJson(new { description, content = DescribeContent(type, schema) });

    private static JsonObject DescribeContent(string type, JsonNode schema) => new() { [type] = ToJson(new { schema }) };

    private static JsonNode ToJson(object value) => JsonSerializer.SerializeToNode(value)!;
}
