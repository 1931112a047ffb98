namespace Cluster.LabTests.Outages.Site;

/// <summary>Breaks a lab of Cluster or Swarm, and remembers how to repair it. Faults of processes hit w1.</summary>
internal sealed class FaultyLab(IFaultTarget lab, CancellationToken ct)
{
    public static readonly string[] Hosts = ["m1", "m2", "m3", "w1"];

    private readonly Queue<Func<Task>> _repairs = [];
    private volatile string[] _avoided = [];

    public string Name => lab.Name;

    public bool IsSwarm => lab.IsSwarm;

    /// <summary>Hosts through which no visitor enters, so that a balancer's own delay is not measured.</summary>
    public string[] Avoided => _avoided;

    /// <summary>The timestamp of the fault, or of its last step.</summary>
    public long Began { get; private set; }

    /// <summary>What the fault adds to its result.</summary>
    public string Remark { get; set; } = "";

    public void StartClock() => Began = TimeProvider.System.GetTimestamp();

    public void Avoid(params string[] hosts) => _avoided = hosts;

    public void OnRepair(Func<Task> repair) => _repairs.Enqueue(repair);

    public async Task RepairAsync()
    {
        while (_repairs.TryDequeue(out Func<Task>? repair))
            await repair();
    }

    public Task<string> RunAsync(params string[] arguments) => lab.RunAsync(arguments);

    public Task<string> ShellAsync(string script) => lab.ShellAsync(script);

    public string AddressOf(string host) => lab.AddressOf(host);

    /// <summary>Runs the product's command line on a manager.</summary>
    public Task<string> ManageAsync(string line) => lab.ManageAsync(line);

    public Task UpdateAsync(string tier) => ManageAsync($"service update --detach --force site_{tier}");

    public Task WaitAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, ct);

    /// <summary>A command that fails, as during an election, is repeated.</summary>
    public Task UntilAsync(string condition, Func<Task<bool>> holds) => lab.UntilAsync(condition, async () =>
        {
            try
            {
                return await holds();
            }
            catch (InvalidOperationException)
            {
                return false;
            }
        });

    public async Task<string> FindLeaderAsync()
    {
        string nodes = await ManageAsync("node ls --format {{.Hostname}}={{.ManagerStatus}}");
        return Hosts.First(host => nodes.Contains($"{host}=Leader", StringComparison.Ordinal));
    }

    public async Task DropAsync(params string[] matches)
    {
        await RunAsync(SwitchFilter.Drop(matches));
        StartClock();
        OnRepair(() => RunAsync(SwitchFilter.Removal));
    }

    /// <summary>The cables go first, or the kernel would close the connections of the killed processes.</summary>
    public async Task PowerOffAsync(params string[] hosts)
    {
        Avoid(hosts);
        foreach (string host in hosts)
            await RunAsync("cut", host);
        StartClock();
        foreach (string host in hosts)
        {
            await RunAsync("kill", host, "--all");
            OnRepair(() => RunAsync("reboot", host));
        }
    }

    public Task RebootAsync(string host)
    {
        Avoid(host);
        return RunAsync("reboot", host);
    }

    /// <summary>A new dockerd ends the containers of the previous one, so for Swarm the repair is a reboot.</summary>
    public async Task StopDaemonsAsync(params string[] hosts)
    {
        foreach (string host in hosts)
        {
            await RunAsync("kill", host);
            OnRepair(() => RunAsync(IsSwarm ? "reboot" : "start", host));
        }
    }

    /// <param name="pattern">An extended regular expression for the command line.</param>
    public async Task FreezeProgramAsync(string pattern)
    {
        // The product's processes share the host's UTS namespace, and those of containers do not.
        string matches = await RunAsync(
            "exec",
            "w1",
            "sh",
            "-c",
            "exec pgrep --ns $$ --nslist uts -f -- \"$0\"",
            pattern
        );
        await FreezeAsync(matches.Split('\n')[0]);
    }

    public async Task FreezeTaskAsync(string tier) => await FreezeAsync(await FindTaskProcessAsync(tier));

    public async Task CrashApiAsync()
    {
        await ShellAsync($"kill -KILL {await FindTaskProcessAsync("api")}");
        StartClock();
    }

    private async Task FreezeAsync(string process)
    {
        await ShellAsync($"kill -STOP {process}");
        StartClock();

        // The product may have replaced the process by then.
        OnRepair(() => ShellAsync($"kill -CONT {process} || true"));
    }

    private async Task<string> FindTaskProcessAsync(string tier)
    {
        string file = await ShellAsync(
            $"grep -ls /{Name}-w1/ /proc/[0-9]*/cgroup | sed s/cgroup/cmdline/ "
                + $"| xargs grep -ls {SiteTiers.ConfigOf(tier)} | grep ."
        );
        return file.Split('/')[2];
    }
}
