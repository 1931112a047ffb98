using Cluster.Agent.Runtime;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ContainerSettingsTests(EngineFixture fixture)
{
    private static ContainerSpec Spec(string script) => new() { Image = "lab/busybox:1", Args = ["sh", "-c", script] };

    [Fact]
    public async Task Runs_as_the_images_user_with_its_groups()
    {
        string stdout = await OutputAsync(Spec("id -u; id -g; id -G; pwd") with { User = "web", WorkingDirectory = "/home/web" });
        Assert.Equal("1000\n1000\n1000 2000\n/home/web\n", stdout);
    }

    [Fact]
    public async Task Gives_environment_host_name_and_files()
    {
        ContainerSpec spec = Spec("echo $IMAGE $OWN; hostname; cat /etc/hostname; cat /etc/resolv.conf; tail -n 1 /etc/hosts") with
        {
            Env = ["OWN=mine"], Hostname = "box", Hosts = ["db:192.0.2.7"], Dns = new DnsSpec { Search = ["lab.test"], Options = ["ndots:2"] },
        };
        Assert.Equal("busybox mine\nbox\nbox\nnameserver 192.0.2.53\nsearch lab.test\noptions ndots:2\n192.0.2.7\tdb\n", await OutputAsync(spec));
    }

    [Fact]
    public async Task Confines_as_docker_does()
    {
        string stdout = await OutputAsync(Spec(
            "grep -E '^(CapEff|CapBnd|Seccomp):' /proc/1/status; unshare -m true 2>/dev/null || echo no-unshare; "
                + "echo x 2>/dev/null >/proc/sysrq-trigger || echo no-sysrq; cat /proc/kcore | head -c 1"));
        Assert.Equal("CapEff:\t00000000a80425fb\nCapBnd:\t00000000a80425fb\nSeccomp:\t2\nno-unshare\nno-sysrq\n", stdout);
    }

    /// <summary>Of the two rules one is for containers with another capability. What runs in the container later is under the same filter.</summary>
    [Fact]
    public async Task Forbids_what_the_services_own_profile_forbids_and_nothing_else()
    {
        const string Profile = """
            {"defaultAction": "SCMP_ACT_ALLOW",
             "archMap": [{"architecture": "SCMP_ARCH_X86_64", "subArchitectures": ["SCMP_ARCH_X86"]}, {"architecture": "SCMP_ARCH_AARCH64"}],
             "syscalls": [{"names": ["mkdir", "mkdirat"], "action": "SCMP_ACT_ERRNO", "errnoRet": 28, "includes": {"caps": ["CAP_CHOWN"]}},
                          {"names": ["unlink", "unlinkat"], "action": "SCMP_ACT_ERRNO", "includes": {"caps": ["CAP_NET_ADMIN"]}}]}
            """;
        const string Script = "mkdir /a 2>&1; touch /b && ln -s b /c && rm /b /c && echo the rest; (sleep 0 & wait) && hostname";
        ContainerSpec spec = Spec(Script) with { Hostname = "box", Privileges = new Privileges { SeccompProfile = Profile } };
        Assert.Equal("mkdir: can't create directory '/a': No space left on device\nthe rest\nbox\n", await OutputAsync(spec));
        Assert.Equal("the rest\nbox\n", await OutputAsync(spec with { CapabilityDrop = ["CHOWN"] }));
    }

    [Fact]
    public async Task Refuses_a_profile_of_AppArmor_that_the_node_does_not_have()
    {
        ContainerPlan plan = EngineFixture.Plan(Spec("true") with { Privileges = new Privileges { AppArmorProfile = "nobody-has-it" } });
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct));
        Assert.False(error.IsTemporary);
        Assert.StartsWith("the AppArmor profile 'nobody-has-it' cannot be used: this node", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_devices_and_all_of_the_node_when_it_is_told_to()
    {
        ContainerSpec kmsg = Spec("ls -l /dev/log0 | cut -c1; head -c 1 /dev/log0 >/dev/null 2>&1 && echo read") with
        {
            Privileges = new Privileges { Devices = ["/dev/zero:/dev/log0:r"] },
        };
        Assert.Equal("c\nread\n", await OutputAsync(kmsg));
        ContainerSpec all = Spec("grep -E '^Seccomp:' /proc/1/status; unshare -m true && echo unshared; test -c /dev/kmsg && echo kmsg") with
        {
            Privileges = new Privileges { HasAll = true },
        };
        Assert.Equal("Seccomp:\t0\nunshared\nkmsg\n", await OutputAsync(all));
        ContainerSpec shared =
            Spec("test $(ls -d /proc/[0-9]* | wc -l) -gt 10 && echo many") with { Privileges = new Privileges { HasHostProcesses = true } };
        Assert.Equal("many\n", await OutputAsync(shared));
    }

    /// <summary>With the host's own setarch, as busybox has none. Docker leaves the choice of 32 bits.</summary>
    [Fact]
    public async Task Refuses_to_switch_off_random_addresses()
    {
        ContainerSpec spec = Spec("setarch linux32 true && echo 32 bits; setarch linux64 -R true 2>/dev/null || echo no fixed addresses") with
        {
            Mounts = [.. ((string[])["/lib", "/lib64", "/usr"]).Where(Directory.Exists)
                .Select(path => new Mount { Type = MountType.Bind, Source = path, Target = path, ReadOnly = true })],
        };
        Assert.Equal("32 bits\nno fixed addresses\n", await OutputAsync(spec));
    }

    /// <summary>The daemon has none, because it holds keys; what its containers inherit is the node's limit.</summary>
    [Fact]
    public async Task Allows_core_dumps_as_the_node_does()
    {
        string[] limits = (await OutputAsync(Spec("ulimit -Sc; ulimit -Hc"))).Split('\n');
        Assert.Equal(limits[1], limits[0]);
    }

    [Fact]
    public async Task Limits_resources()
    {
        ContainerPlan plan = EngineFixture.Plan(Spec("ulimit -n; sleep 1000") with { Ulimits = [new Ulimit("nofile", 1000, 1_000_000_000)] }) with
        {
            Resources = new ResourceRequirements { Limits = new Resources(500_000_000, 64 << 20), PidsLimit = 50, SwapBytes = 1 << 20 },
        };
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            int pid = await fixture.Runtime.StartAsync(plan.TaskId, EngineFixture.Ct);
            string group = $"/cluster/{fixture.Options.Namespace}/{plan.TaskId}";
            bool isV2 = File.Exists("/sys/fs/cgroup/cgroup.controllers");
            string Value(string controller, string v1, string v2) =>
                File.ReadAllText(isV2 ? $"/sys/fs/cgroup{group}/{v2}" : $"/sys/fs/cgroup/{controller}{group}/{v1}").Trim();
            Assert.Equal(
                (64 << 20).ToString(System.Globalization.CultureInfo.InvariantCulture), Value("memory", "memory.limit_in_bytes", "memory.max"));
            Assert.Equal(
                ((isV2 ? 1 : 65) << 20).ToString(System.Globalization.CultureInfo.InvariantCulture),
                Value("memory", "memory.memsw.limit_in_bytes", "memory.swap.max"));
            Assert.StartsWith("50000", Value("cpu", "cpu.cfs_quota_us", "cpu.max"), StringComparison.Ordinal);
            Assert.Equal("50", Value("pids", "pids.max", "pids.max"));
            Assert.Contains(group, await File.ReadAllTextAsync($"/proc/{pid}/cgroup", EngineFixture.Ct), StringComparison.Ordinal);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public async Task Mounts_binds_volumes_and_tmpfs()
    {
        string source = Path.Combine(fixture.Options.StateDirectory, "bound");
        Directory.CreateDirectory(source);
        await File.WriteAllTextAsync(Path.Combine(source, "file"), "bound\n", EngineFixture.Ct);
        ContainerSpec spec = Spec(
            "cat /bound/file; touch /bound/x 2>/dev/null || echo read-only; cat /vol/seed; ls -ln /vol | tail -n 1 | grep -o '1000 *1000'; "
                + "touch /vol/new; mount | grep -o '/scratch type tmpfs'") with
        {
            Mounts =
            [
                new Mount { Type = MountType.Bind, Source = source, Target = "/bound", ReadOnly = true },
                new Mount { Type = MountType.Volume, Source = "kept", Target = "/vol" },
                new Mount { Type = MountType.Tmpfs, Target = "/scratch", TmpfsSizeBytes = 1 << 20 },
            ],
        };
        ContainerSpec withData = spec with
        {
            Mounts = [.. spec.Mounts.Select(mount => mount.Source == "kept" ? mount with { Target = "/data" } : mount)],
            Args = ["sh", "-c", spec.Args[2].Replace("/vol", "/data", StringComparison.Ordinal)],
        };
        Assert.Equal("bound\nread-only\nfrom the image\n1000     1000\n/scratch type tmpfs\n", await OutputAsync(withData));
        Assert.True(File.Exists(Path.Combine(fixture.Options.StateDirectory, "volumes", "kept", "new")));
    }

    [Fact]
    public async Task Mounts_volumes_that_are_elsewhere()
    {
        string source = Path.Combine(fixture.Options.StateDirectory, "elsewhere");
        Directory.CreateDirectory(source);
        ContainerSpec spec = Spec("touch /dir/new; mount | grep -o '/memory type tmpfs.*size=64k'") with
        {
            Mounts =
            [
                new Mount { Type = MountType.Volume, Source = "dir", Target = "/dir", Storage = new() { Device = source, Options = "bind" } },
                new Mount
                {
                    Type = MountType.Volume,
                    Source = "memory",
                    Target = "/memory",
                    Storage = new() { FileSystem = "tmpfs", Device = "tmpfs", Options = "size=64k,nosuid" },
                },
            ],
        };
        Assert.StartsWith("/memory type tmpfs", await OutputAsync(spec), StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(source, "new")));
        Assert.False(Directory.Exists(Path.Combine(fixture.Options.StateDirectory, "volumes", "dir")));
    }

    [Fact]
    public async Task A_symlink_of_the_image_does_not_lead_a_volume_to_the_host()
    {
        ContainerSpec spec = Spec("ls -A /copy") with { Mounts = [new Mount { Type = MountType.Volume, Source = "trapped", Target = "/trap/" }] };
        await OutputAsync(spec);
        string volume = Path.Combine(fixture.Options.StateDirectory, "volumes", "trapped");
        Assert.False(File.Exists(Path.Combine(volume, "shadow")));
        Assert.True(File.Exists(Path.Combine(volume, "passwd"))); // the image's own /etc
    }

    [Fact]
    public async Task Gives_a_terminal_a_read_only_root_and_an_init()
    {
        Assert.Contains("/dev/pts/0", await OutputAsync(Spec("tty") with { Tty = true }), StringComparison.Ordinal);
        Assert.Equal("read-only\n", await OutputAsync(Spec("touch /x 2>/dev/null || echo read-only") with { ReadOnlyRoot = true }));
        Assert.Equal("docker-init\n", await OutputAsync(Spec("cat /proc/1/comm") with { Init = true }));
    }

    /// <summary>Without that, 'cat' ends at once.</summary>
    [Theory]
    [InlineData("json-file")]
    [InlineData("none")]
    public async Task Keeps_standard_input_open_without_a_terminal(string log)
    {
        ContainerSpec spec = new() { Image = "lab/busybox:1", Args = ["cat"], OpenStdin = true };
        ContainerPlan plan = EngineFixture.Plan(spec) with { LogDriver = new LogDriver(log, Labels.Empty) };
        try
        {
            await fixture.Runtime.PrepareAsync(plan, EngineFixture.Ct);
            int pid = await fixture.Runtime.StartAsync(plan.TaskId, EngineFixture.Ct);
            Assert.StartsWith("pipe:", new FileInfo($"/proc/{pid}/fd/0").LinkTarget, StringComparison.Ordinal);
            await fixture.Runtime.StopAsync(plan.TaskId, new StopOptions(null, TimeSpan.Zero), EngineFixture.Ct);
            Assert.Equal(137, (await fixture.Runtime.WaitAsync(plan.TaskId, EngineFixture.Ct)).ExitCode);
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    private async Task<string> OutputAsync(ContainerSpec spec)
    {
        (ContainerExit _, string stdout, string _) = await fixture.RunAsync(EngineFixture.Plan(spec));
        return stdout;
    }
}
