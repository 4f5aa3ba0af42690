namespace Hocon;

/// <summary>Thrown when a getter finds no value at its path, or a value of another type.</summary>
public sealed class HoconValueException : HoconException
{
    public HoconValueException(string message, string failPath, Exception innerException) : base(message, innerException) =>
        FailPath = failPath;

    /// <summary>The requested path.</summary>
    public string FailPath { get; }
}
