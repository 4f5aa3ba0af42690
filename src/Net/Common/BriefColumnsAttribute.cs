namespace HaActors.Net.Common;

/// <summary>The columns of a row type that a terminal shows. Pipes, <c>-o wide</c> and JSON get all of them.</summary>
/// <param name="names">Separated by spaces. A column with a question mark appears only if a row has a value in it.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class BriefColumnsAttribute(string names) : Attribute
{
    public string Names => names;
}
