using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Stacks;

/// <summary>Ten services on a network of their own, with a secret and a config, which all say what revision of the file they come from.</summary>
/// <param name="lab">The lab.</param>
/// <param name="name">The stack's name.</param>
internal sealed partial class RevisedStack(Lab lab, string name)
{
    private const int Services = 10;
    private static readonly TimeSpan Limit = Eventually.Patience;

    /// <summary>Deploys a revision from a host; how that ends is the caller's to judge.</summary>
    public Task<CommandResult> DeployAsync(string host, int revision, IEnumerable<string> flags, CancellationToken ct) =>
        lab.ClusterWithInputAsync(host, File(revision), ["stack", "deploy", "-c", "-", .. flags, name], ct);

    /// <summary>The only revision that anything in the cluster's copy of the file has, or -1 when it is a mixture.</summary>
    public async Task<int> RevisionAsync(CancellationToken ct)
    {
        var export = (await lab.ClusterAsync(["stack", "export", name], ct)).OrThrow().Output;
        var found = Revision().Matches(export);
        var revisions = found.Select(match => int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)).Distinct().ToList();
        return found.Count > Services && revisions.Count == 1 ? revisions[0] : -1;
    }

    /// <summary>Waits until each service runs one container, and each of that revision.</summary>
    public async Task RunsAsync(int revision, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{name} runs revision {revision}", Limit, async token =>
    {
        var containers = (await lab.ContainersAsync(token)).Where(container => container.State == "RUNNING").ToList();
        var revisions = containers.Select(container => RevisionOf(container.ProcessId)).ToList();
        return revisions.Count == Services && revisions.TrueForAll(found => found == revision) ? null : string.Join(' ', revisions);
    }, ct);

    public async Task RemoveAsync(CancellationToken ct) => (await lab.ClusterAsync(["stack", "rm", name], ct)).OrThrow();

    private static string File(int revision)
    {
        var text = revision.ToString(CultureInfo.InvariantCulture);
        var services = Enumerable.Range(1, Services).Select(number => $"  s{number.ToString(CultureInfo.InvariantCulture)}: *service\n");
        return $$"""
            x-service: &service
              image: lab/web:1
              environment: [REVISION=revision-{{text}}]
              networks: [inside]
              configs: [notes]
              secrets: [word]
            services:
            {{string.Concat(services)}}networks:
              inside:
            configs:
              notes:
                content: revision-{{text}}
            secrets:
              word:
                content: hush
            """;
    }

    private static int RevisionOf(int processId)
    {
        try
        {
            var environment = System.IO.File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/environ"));
            return Revision().Match(environment) is { Success: true } match ? int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : -1;
        }
        catch (IOException)
        {
            return -1; // it ended while we looked
        }
    }

    [GeneratedRegex(@"revision-(\d+)", RegexOptions.CultureInvariant)]
    private static partial Regex Revision();
}
