using System.Globalization;

namespace HaActors.Bench.Growth;

/// <summary>Prints the results of one subject: a row per measurement, with its value at both sizes and their ratio.</summary>
internal static class GrowthTable
{
    public static void PrintHeader(string subject, int usual, int large) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"\n{subject,-56}{usual,10:N0}{large,10:N0}{"ratio",8}"));

    public static void PrintRow(string name, double usual, double large) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {name,-54}{usual,10:N1}{large,10:N1}{large / usual,8:0.0}"));
}
