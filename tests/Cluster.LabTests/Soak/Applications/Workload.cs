using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Planning;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Applications;

/// <summary>All stacks of the soak, with their clients.</summary>
internal sealed class Workload(
    IReadOnlyList<Application> applications,
    Lab lab,
    Terminal terminal,
    Timeline timeline,
    CancellationToken ct
)
{
    public static readonly IReadOnlyList<string> StackNames =
    [
        SoakSite.Stack,
        .. Application.All.Select(static application => application.Stack),
    ];

    private static readonly TimeSpan CopyInterval = TimeSpan.FromSeconds(3);

    private readonly List<ExampleApplication> _examples =
    [
        .. applications.Select(application => new ExampleApplication(application, lab, timeline)),
    ];
    private DeployedStack[] _stacks = [];

    public SoakSite Site { get; } = new(lab, terminal, timeline);

    public IReadOnlyList<string> DeployedNames => [.. _stacks.Select(static stack => stack.Name)];

    public DeployedStack this[string name] => _stacks.Single(stack => stack.Name == name);

    /// <summary>The site stands in for an application that this run leaves out, so a seed has the same actions and faults.</summary>
    public Round Fit(Round round) =>
        DeployedNames.Contains(round.Stack) ? round : round with { Stack = SoakSite.Stack };

    public async Task DeployAsync()
    {
        (await lab.RunAsync(["images", .. applications.Select(static one => one.Stack)], ct)).OrThrow();
        timeline.Add(new Note("the images are loaded"));
        _stacks = await Task.WhenAll([Site.DeployAsync(ct), .. _examples.Select(one => one.DeployAsync(terminal, ct))]);
    }

    /// <summary>Copies the clients' writes to the timeline until it is cancelled.</summary>
    public async Task RecordAsync(CancellationToken stop)
    {
        using PeriodicTimer timer = new(CopyInterval, TimeProvider.System);
        while (await timer.WaitForNextTickAsync(stop))
            CopyWrites();
    }

    public void CopyWrites() => _examples.ForEach(static example => example.CopyWrites());

    public Task AuditAsync() => Task.WhenAll(_examples.Select(example => example.AuditAsync(ct)));

    public string DescribeErrors() => string.Join('\n', _examples.Select(static example => example.DescribeErrors()));

    public async Task RemoveAsync()
    {
        await Task.WhenAll(_examples.Select(example => example.RemoveClientAsync(ct)));
        (await terminal.RunAsync("m1", $"stack rm --timeout 10m {string.Join(' ', DeployedNames)}")).OrThrow();
    }
}
