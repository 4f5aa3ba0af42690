namespace HaActors.Lab.Tests.Install;

/// <summary>The ansible-core of the controller.</summary>
public enum AnsibleRelease
{
    /// <summary>That of Debian 12, the oldest that the collection supports.</summary>
    Debian,

    /// <summary>The newest of conda-forge.</summary>
    Newest,
}
