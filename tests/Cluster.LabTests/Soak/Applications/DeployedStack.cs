namespace Cluster.LabTests.Soak.Applications;

/// <summary>What an action needs to deploy a stack again.</summary>
/// <param name="File">The path of its Compose file.</param>
/// <param name="Services">Their names in that file, sorted.</param>
internal sealed record DeployedStack(string Name, string File, IReadOnlyList<string> Services)
{
    public static async Task<DeployedStack> DeployAsync(string name, string file, Terminal terminal)
    {
        (await terminal.RunAsync("m1", $"stack deploy -c {file} {name}")).OrThrow();
        IEnumerable<string> services = (await terminal.ListServicesAsync(name)).Select(row =>
            row.Name[(name.Length + 1)..]
        );
        return new(name, file, [.. services.Order(StringComparer.Ordinal)]);
    }
}
