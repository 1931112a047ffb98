namespace Cluster.LabTests.Outages.Site;

/// <summary>The faults. The store runs on m1; m2, m3 and w1 each run one task of web and one of api.</summary>
internal static class SiteFaults
{
    private const string ToManagers = "iifname w1 tcp dport 2377";
    private const string OneInTen = "numgen random mod 10 == 0";

    public static readonly Fault[] All =
    [
        new("none", _ => Task.CompletedTask) { HoldSeconds = 10 },
        new("power-worker", lab => lab.PowerOffAsync("w1")),
        new("power-leader", async lab => await lab.PowerOffAsync(await lab.FindLeaderAsync()))
        {
            Prepare = MoveLeaderAsync,
        },
        new("power-store", lab => lab.PowerOffAsync("m1")) { HoldSeconds = 55, AppliesToSwarm = false },
        new("vxlan-pair", lab => lab.DropAsync("iifname { m2, w1 } oifname { m2, w1 } udp dport 4789")),
        new("vxlan-node", lab => lab.DropAsync("oifname w1 udp dport 4789")),
        new("mtu", lab => lab.DropAsync("iifname w1 meta length > 1400", "oifname w1 meta length > 1400")),
        new("loss", lab => lab.DropAsync($"iifname w1 {OneInTen}", $"oifname w1 {OneInTen}")),
        new("one-way", lab => lab.DropAsync("oifname w1 ether type ip")),
        new("firewall", CloseFirewallAsync),
        new("device-deleted", lab => lab.RunAsync("exec", "w1", "ip", "link", "delete", "cluster-mesh"))
        {
            AppliesToSwarm = false,
        },
        new("managers-cut", lab => lab.DropAsync(ToManagers)),
        new("all-workers-cut", lab => lab.DropAsync(ToManagers))
        {
            UsesOnlyWorker = true,
            BootSeconds = 10,
            NeedsRoutingMesh = true,
        },
        new("flapping", FlapAsync),
        new("daemon-frozen", FreezeDaemonAsync) { HoldSeconds = 45 },
        new("daemon-down", StopDaemonAsync) { HoldSeconds = 45 },
        new("containerd-frozen", FreezeContainerdAsync) { NeedsWorkerTasks = true },
        new("proxy-frozen", lab => lab.FreezeProgramAsync("--serve-routes"))
        {
            HasBalancer = false,
            AppliesToSwarm = false,
        },
        new("dns-frozen", lab => lab.FreezeProgramAsync("--serve-dns"))
        {
            HoldSeconds = 40,
            AppliesToSwarm = false,
            NeedsWorkerTasks = true,
        },
        new("task-frozen", lab => lab.FreezeTaskAsync("api")) { NeedsWorkerTasks = true },
        new("checked-task-frozen", lab => lab.FreezeTaskAsync("web")) { NeedsWorkerTasks = true },
        new("task-crash", lab => lab.CrashApiAsync()) { HoldSeconds = 10, NeedsWorkerTasks = true },
        new("store-down", StopStoreAsync)
        {
            Page = SiteTiers.PageWithoutStore,
            CheckedPage = SiteTiers.Page,
            BootSeconds = 10,
        },
        new("quorum-cut", lab => lab.DropAsync("tcp dport 2377")) { HoldSeconds = 40 },
        new("quorum", lab => lab.StopDaemonsAsync("m2", "m3")) { HoldSeconds = 40 },
        new("quorum-crash", lab => WithoutQuorumAsync(lab, lab.CrashApiAsync))
        {
            Page = SiteTiers.PageWithoutStore,
            NeedsWorkerTasks = true,
        },
        new("quorum-reboot", lab => WithoutQuorumAsync(lab, () => lab.RebootAsync("w1")))
        {
            Page = SiteTiers.PageWithoutStore,
        },
        new("quorum-power", lab => lab.PowerOffAsync("m2", "m3")) { Page = SiteTiers.PageWithoutStore },
        new("cold-start", lab => lab.PowerOffAsync(FaultyLab.Hosts)) { HoldSeconds = 5 },
        new("address-worker", lab => ChangeAddressAsync(lab, "w1")),
        new("address-manager", lab => ChangeAddressAsync(lab, "m3")),
        new("disk-full", FillDiskAsync) { Prepare = ShrinkDiskAsync, AppliesToSwarm = false },
    ];

    private static string WorkerState(FaultyLab lab) => $"/var/lib/cluster-lab/{lab.Name}/w1";

    /// <summary>The leader must not be the store's node.</summary>
    private static async Task MoveLeaderAsync(FaultyLab lab)
    {
        await lab.StopDaemonsAsync("m1");
        await lab.UntilAsync("another manager leads", async () => await lab.FindLeaderAsync() is "m2" or "m3");
        await lab.RepairAsync();
    }

    private static async Task CloseFirewallAsync(FaultyLab lab)
    {
        const string rules = "table inet closed { chain pass { type filter hook forward priority 0; policy drop; }; }";
        await lab.RunAsync("exec", "w1", "nft", rules);
        lab.StartClock();
        lab.OnRepair(() => lab.RunAsync("exec", "w1", "nft", "delete table inet closed"));
    }

    private static async Task FlapAsync(FaultyLab lab)
    {
        lab.Avoid("w1");
        for (int flap = 0; flap < 3; flap++)
        {
            await lab.RunAsync("cut", "w1");
            await lab.WaitAsync(seconds: 7);
            await lab.RunAsync("heal", "w1");
            await lab.WaitAsync(seconds: 8);
        }
    }

    private static async Task FreezeDaemonAsync(FaultyLab lab)
    {
        await lab.FreezeProgramAsync("^(clusterd --state-dir|dockerd) ");
        await lab.UpdateAsync("api");
    }

    private static async Task StopDaemonAsync(FaultyLab lab)
    {
        await lab.StopDaemonsAsync("w1");
        await lab.UpdateAsync("api");
        await lab.UpdateAsync("web");
    }

    private static async Task FreezeContainerdAsync(FaultyLab lab)
    {
        await lab.FreezeProgramAsync("^[^ ]*containerd ");
        await lab.CrashApiAsync();
    }

    private static async Task StopStoreAsync(FaultyLab lab)
    {
        await lab.ManageAsync("service scale -d site_store=0");
        lab.OnRepair(() => lab.ManageAsync("service scale -d site_store=1"));
    }

    private static async Task WithoutQuorumAsync(FaultyLab lab, Func<Task> fault)
    {
        await lab.StopDaemonsAsync("m2", "m3");
        await lab.WaitAsync(seconds: 3);
        lab.StartClock();
        await fault();
    }

    private static async Task ChangeAddressAsync(FaultyLab lab, string host)
    {
        const string other = "10.99.0.99";
        string own = lab.AddressOf(host);
        lab.Avoid(host);
        await MoveAsync(own, other);
        lab.OnRepair(() => MoveAsync(other, own));

        Task MoveAsync(string from, string to) =>
            lab.RunAsync(
                "exec",
                host,
                "sh",
                "-ec",
                $"ip address del {from}/24 dev eth0; ip address add {to}/24 dev eth0"
            );
    }

    /// <summary>Moves the worker's state to a file system of 300 MB. The copy loses the space that the agent has reserved.</summary>
    private static async Task ShrinkDiskAsync(FaultyLab lab)
    {
        string state = WorkerState(lab);
        await lab.RunAsync("kill", "w1", "--all");
        await lab.ShellAsync(
            $"""
            findmnt -rno TARGET | grep ^{state}/ | sort -r | xargs -r umount
            truncate -s 300M {state}.disk
            mkfs.ext4 -qm0 -d {state} {state}.disk
            mount -o loop {state}.disk {state}
            fallocate -n -l 1M {state}/agent/tasks
            """
        );
        await lab.RunAsync("start", "w1");
    }

    /// <summary>Like a runaway writer, it also takes the space that is freed later.</summary>
    private static async Task FillDiskAsync(FaultyLab lab)
    {
        string state = WorkerState(lab);
        lab.OnRepair(() => lab.ShellAsync($"rm {state}/filler"));
        await FillAsync(seconds: 10);
        await lab.UpdateAsync("api");
        await FillAsync(seconds: 25);

        Task FillAsync(int seconds) =>
            lab.ShellAsync(
                $"while ((SECONDS < {seconds})); do dd if=/dev/zero bs=1k count=300k || sleep 0.5; done >>{state}/filler"
            );
    }
}
