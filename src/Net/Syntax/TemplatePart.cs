namespace HaActors.Net.Syntax;

/// <summary>
/// What one part of a rule's text template expands to. The members before <see cref="Variable"/> describe the connection.
/// </summary>
internal enum TemplatePart
{
    Literal,
    Source,
    SourcePort,
    Destination,
    DestinationPort,
    Tls,
    ServerName,
    TlsProtocol,
    TlsCipher,
    ClientSubject,
    Variable,
    Method,
    Path,
    Query,
    Uri,
    Host,
    Cookie,
    Parameter,
    Header,
    FullHeader,
    User,
    RequestId,
    Uuid,
    Frontend,
    Backend,
    Server,
    Constant,
    Group,
}
