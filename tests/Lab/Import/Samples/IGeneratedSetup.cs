namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>A section of <see cref="GeneratedSampleTests"/>. Its name is <c>s</c> and its number.</summary>
internal interface IGeneratedSetup
{
    static abstract int PerSeed { get; }

    int Number { get; }

    /// <summary>Returns the lines for a program that listens on the address.</summary>
    string[] Format(string address);
}
