using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Systems;

/// <summary>Runs <c>host-programs.sh</c>, which explains its commands.</summary>
internal static class HostPrograms
{
    private static readonly string Script = Path.GetFullPath(
        "../tests/Cluster.LabTests/Systems/host-programs.sh",
        Path.GetDirectoryName(Lab.Script)!
    );

    public static async Task<string> RunAsync(string[] arguments, CancellationToken ct) =>
        (await Command.RunAsync(Script, arguments, ct)).OrThrow().Output;
}
