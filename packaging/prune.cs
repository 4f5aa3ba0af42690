// dotnet run prune.cs FOLDER PROGRAM...: removes the assemblies of a published program that it refers to neither itself nor through others.
// Akka.NET finds types by name, so whatever is kept stays whole. Files that are gone leave the programs' lists (deps.json) as well; without
// any list a program does not start from the folder that it lies in.
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Nodes;

var folder = args[0];
var kept = new HashSet<string>();
var open = new Stack<string>(args[1..]);
while (open.TryPop(out var name))
{
    var file = Path.Combine(folder, name + ".dll");
    if (!File.Exists(file) || !kept.Add(file))
        continue;
    using var image = new PEReader(File.OpenRead(file));
    // An image of compiled code is no assembly.
    if (!image.HasMetadata)
        continue;
    var metadata = image.GetMetadataReader();
    foreach (var reference in metadata.AssemblyReferences)
        open.Push(metadata.GetString(metadata.GetAssemblyReference(reference).Name));
}

foreach (var file in Directory.GetFiles(folder, "*.dll"))
{
    if (!kept.Contains(file))
        File.Delete(file);
}

foreach (var list in Directory.GetFiles(folder, "*.deps.json"))
{
    var root = JsonNode.Parse(File.ReadAllText(list))!;
    foreach (var (_, target) in root["targets"]!.AsObject())
    {
        foreach (var (_, library) in target!.AsObject())
        {
            foreach (var kind in new[] { "runtime", "native" })
            {
                if (library![kind] is not JsonObject files)
                    continue;
                foreach (var (path, _) in files.ToList())
                {
                    if (!File.Exists(Path.Combine(folder, Path.GetFileName(path))))
                        files.Remove(path);
                }
            }
        }
    }

    File.WriteAllText(list, root.ToJsonString());
}
