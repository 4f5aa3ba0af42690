namespace Hocon;

/// <summary>Thrown when a configuration cannot be loaded.</summary>
public sealed class ConfigurationException(string message) : Exception(message);
