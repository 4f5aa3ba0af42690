namespace Hocon;

/// <summary>Thrown when HOCON cannot be parsed or a value is not of the requested type.</summary>
public class HoconException : Exception
{
    public HoconException(string message) : base(message)
    {
    }

    public HoconException(string message, Exception innerException) : base(message, innerException)
    {
    }
}
