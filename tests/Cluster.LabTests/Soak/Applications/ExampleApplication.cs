using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Applications;

/// <summary>An example of deploy/stacks with its client, whose record it copies to the timeline.</summary>
internal sealed partial class ExampleApplication(Application application, Lab lab, Timeline timeline)
{
    /// <summary>Most faults hit w1. A client there would measure its own outage, not the application's.</summary>
    private const string ClientConstraint = "node.hostname!=w1";

    private readonly RecordingClient _client = new(new LabScript(Lab.Script, lab.Name), application);
    private readonly Lock _lock = new();
    private int _copiedWrites;

    private Durability Durability =>
        application.Stack switch
        {
            "redis" => Durability.Asynchronous,
            "wordpress" => Durability.ReplicatedVolume,
            _ => Durability.Synchronous,
        };

    /// <summary>
    /// Like <c>deploy/lab stack</c>, which locks the lab and so would deploy one example after the other.
    /// </summary>
    public async Task<DeployedStack> DeployAsync(Terminal terminal, CancellationToken ct)
    {
        string file = Lab.StackFile($"{application.Stack}.yml");
        foreach (Match secret in ExternalSecret().Matches(await File.ReadAllTextAsync(file, ct)))
        {
            string password = RandomNumberGenerator.GetHexString(32);
            (await terminal.RunAsync("m1", $"secret create {secret.Groups["name"]} -", password)).OrThrow();
        }

        DeployedStack stack = await DeployedStack.DeployAsync(application.Stack, file, terminal);
        await _client.StartAsync(ClientConstraint, ct);
        timeline.Add(new Note($"{application.Stack} runs"));
        return stack;
    }

    public void CopyWrites()
    {
        lock (_lock)
        {
            WriteLog log = _client.ReadLog();
            DateTimeOffset boot = Timeline.Now - WriteLog.Now;
            foreach (AcknowledgedWrite write in log.Writes.Skip(_copiedWrites))
                timeline.Add(new Write(application.Stack, write.Id) { At = boot + write.At });
            _copiedWrites = log.Writes.Count;
        }
    }

    public async Task AuditAsync(CancellationToken ct)
    {
        DateTimeOffset began = Timeline.Now;
        IReadOnlyList<AcknowledgedWrite> missing = await _client.FindLostAsync(ct);
        CopyWrites();
        timeline.Add(
            new Audit(application.Stack, Durability, began, missing.Select(static write => write.Id).ToHashSet())
        );
    }

    public string DescribeErrors() =>
        $"--- the last errors of {_client.Service}, at uptime {WriteLog.Now.TotalSeconds}\n"
        + string.Join('\n', _client.ReadLog().Errors.TakeLast(10));

    public Task RemoveClientAsync(CancellationToken ct) => _client.RemoveAsync(ct);

    [GeneratedRegex(@"(?<name>\w+): \{ *external: true *\}")]
    private static partial Regex ExternalSecret();
}
