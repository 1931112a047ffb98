using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>
/// Two CSI drivers of the Kubernetes project serve stacks, unchanged. Their static programs are in the directory that
/// <c>CLUSTER_CSI_DRIVERS</c> names. The one for NFS runs on virtual machines, whose kernel has a client and a server.
/// </summary>
[Trait("Suite", "long")]
public sealed class CsiDriverTests(CsiLabFixture namespaces, CsiMachineLabFixture machines, ITestOutputHelper output)
    : IClassFixture<CsiLabFixture>, IClassFixture<CsiMachineLabFixture>
{
    private const string HostPath = "hostpath.csi.k8s.io", Nfs = "nfs.csi.k8s.io";

    private const string Export = "/var/tmp/export";

    /// <summary>
    /// Starts the kernel's NFS server for the clients that it is given. It fills the kernel's tables itself, as exportfs(8)
    /// and rpc.mountd(8) would: 9218 stands for <c>insecure,no_subtree_check,fsid=0</c>.
    /// </summary>
    private const string NfsServer = $"""
        set -e
        mkdir {Export} && mount -t tmpfs export {Export}
        mount -t nfsd nfsd /proc/fs/nfsd
        cd /proc/fs/nfsd
        echo '-3' >versions; echo 10 >nfsv4gracetime; echo 'tcp 2049' >portlist; echo 2 >threads
        cd /proc/net/rpc
        forever=2147483647
        for client; do echo "nfsd $client $forever lab" >auth.unix.ip/channel; done
        echo "lab {Export} $forever 9218 65534 65534 0" >nfsd.export/channel
        printf '%s\n' "lab 1 \x00000000 $forever {Export}" >nfsd.fh/channel
        """;

    /// <summary>Unlike mount.nfs(8) in the makers' image, busybox does not ask the server for its versions.</summary>
    private const string NfsClient = """
        COPY --chmod=755 <<'END' /usr/sbin/mount
        #!/bin/sh
        exec /bin/busybox mount -o vers=4.1 "$@"
        END
        ENV PATH=/usr/sbin:/usr/bin:/bin
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private Lab _lab = null!;
    private CancellationToken _ct;

    [CsiFact]
    public Task The_host_path_driver_serves_two_nodes_and_survives_its_faults() => RunAsync(namespaces, "hostpathplugin", "", async () =>
    {
        await DeployAsync("driver", $$$"""
            services:
              driver:
                image: csi/hostpathplugin
                environment: {NODE: "{{.Node.Hostname}}"}
                entrypoint: [sh, -c, 'exec /hostpathplugin --endpoint unix:///csi/csi.sock --nodeid $$NODE --statedir /data
                  --drivername {{{HostPath}}} --enable-attach --check-volume-lifecycle']
                labels: {cluster.csi.socket: /csi/csi.sock, cluster.csi.name: {{{HostPath}}} }
                privileged: true
                network_mode: none
                volumes: ["state:/data"]
                deploy: {mode: global, restart_policy: {delay: 1s}}
            volumes: {state: {}}
            """);
        await DriverAnswersAsync(HostPath);

        // The driver's volumes are directories of one node, so each task must follow its volume's topology.
        foreach (string host in _lab.Hosts)
            await ClusterAsync(
                $"volume create -d {HostPath} --group g --required-bytes 1M --topology-required topology.hostpath.csi/node={host} {host}");
        await DeployAsync("app", """
            services:
              web: {image: "lab/web:1", network_mode: none, volumes: [{type: cluster, source: "group:g", target: /data}], deploy: {replicas: 2}}
            """);
        await RunsOnAsync("app_web", "m1 w1");
        foreach (string host in _lab.Hosts) await ShellAsync("app_web", host, $"echo {host} >/data/file");
        await ClusterAsync("volume update --required-bytes 2M w1");
        Assert.Equal("2097152", await ClusterAsync("volume inspect w1 -f {{.ClusterVolume.Info.CapacityBytes}}"));

        // A driver that hangs keeps the volume half way, until it is killed and its successor goes on.
        string driver = await DriverProcessAsync("w1");
        await OnHostAsync("w1", "kill", "-STOP", driver);
        await ClusterAsync("volume update --availability drain w1");
        await StatusAsync("w1", "does not respond");
        await OnHostAsync("w1", "kill", "-KILL", driver);
        await StatusAsync("w1", "created");
        Assert.Empty(await MountsOfAsync("w1"));
        await ClusterAsync("volume update --availability active w1");
        await RunsOnAsync("app_web", "m1 w1");

        await _lab.KillDaemonAsync("m1", _ct);
        await _lab.StartAsync("m1", _ct);
        await Eventually.HoldsAsync("m1 leads again", Limit, async ct => (await _lab.ClusterAsync("m1", ["node", "ls"], ct)) is
            { ExitCode: not 0 } failed ? failed.Errors : null, _ct);
        string before = await TaskOnAsync("app_web", "w1");
        await _lab.RebootAsync("w1", _ct);
        await UntilAsync("w1 has a new task", async () => (await _lab.TasksAsync("app_web", _ct))
            .Any(task => task is { IsRunning: true, Host: "w1" } && task.Id != before));
        foreach (string host in _lab.Hosts) Assert.Equal(host, await ShellAsync("app_web", host, "cat /data/file"));

        Assert.Contains(
            "OutOfRange", (await _lab.ClusterAsync("m1", $"volume create -d {HostPath} --required-bytes 900T huge".Split(' '), _ct)).Errors);
        await ClusterAsync("volume snapshot create w1 first");
        await ClusterAsync("volume restore --to copy w1 first");
        await ClusterAsync("service create --name reader --network none --mount type=cluster,src=copy,dst=/data,ro lab/web:1");
        Assert.Equal("w1", await ShellAsync("reader", "w1", "cat /data/file; ! touch /data/other 2>/dev/null"));
        await ClusterAsync("service rm reader");
        await ClusterAsync("stack rm app");
        await StatusAsync("w1", "created"); // since the reboot the driver lists its mount twice, and fails the first unmount
        await ClusterAsync("volume rm m1 w1 copy");
        foreach (string host in _lab.Hosts) Assert.Equal("state.json", await ShellAsync("driver_driver", host, "ls /data"));
    });

    [CsiFact]
    public Task The_nfs_driver_serves_two_nodes_and_moves_a_volume() => RunAsync(machines, "nfsplugin", NfsClient, async () =>
    {
        await OnHostAsync("m1", ["sh", "-c", NfsServer, "-", .. _lab.Hosts.Select(Lab.AddressOf)]);
        await OnHostAsync("m1", "env", "NFS_DRIVER_IMAGE=csi/nfsplugin", "cluster", "stack", "deploy", "-c", Lab.StackFile("csi-nfs.yml"), "driver");
        await DriverAnswersAsync(Nfs);

        await DeployAsync("app", $$"""
            services:
              web: {image: "lab/web:1", network_mode: none, volumes: ["shared:/data"], deploy: {mode: global} }
              db: {image: "lab/web:1", network_mode: none, volumes: ["own:/data"]}
            x-nfs: &nfs {driver: {{Nfs}}, driver_opts: {server: {{Lab.AddressOf("m1")}}, share: /} }
            volumes:
              shared: {<<: *nfs, x-cluster-spec: {access_mode: {scope: multi, sharing: all, mount_volume: {mount_flags: [vers=4.1]} } } }
              own: {<<: *nfs, x-cluster-spec: {access_mode: {mount_volume: {mount_flags: [vers=4.1]} } } }
            """);
        await RunsOnAsync("app_web", "m1 w1");
        await ShellAsync("app_web", "m1", "echo both >/data/file");
        Assert.Equal("both", await ShellAsync("app_web", "w1", "cat /data/file"));
        Assert.Equal("nfs4", await ShellAsync("app_web", "w1", "awk '$2 == \"/data\" { print $3 }' /proc/mounts"));

        // The mounts outlive the driver.
        string from = (await _lab.TasksAsync("app_db", _ct)).Single(static task => task.IsRunning).Host, to = from == "m1" ? "w1" : "m1";
        await OnHostAsync(from, "kill", "-KILL", await DriverProcessAsync(from));
        await ShellAsync("app_db", from, "echo moved >/data/file");
        await UntilAsync("the driver is back", async () => (await _lab.TasksAsync("driver_driver", _ct)) is var tasks
            && tasks.Count > 2 && tasks.Count(static task => task.IsRunning) == 2);
        await ClusterAsync($"node update --availability drain {from}");
        await RunsOnAsync("app_db", to);
        Assert.Equal("moved", await ShellAsync("app_db", to, "cat /data/file"));
        await RunsOnAsync("driver_driver", to);
        Assert.Empty(await MountsOfAsync(from));
        await ClusterAsync($"node update --availability active {from}");

        await ClusterAsync("volume update --required-bytes 2G app_own");
        Assert.Equal("2147483648", await ClusterAsync("volume inspect app_own -f {{.ClusterVolume.Info.CapacityBytes}}"));
        await ClusterAsync("stack rm app");
        await ClusterAsync("volume rm app_own app_shared");
        Assert.Equal("", await OnHostAsync("m1", "ls", "-A", Export));
        await UseShareWithoutDriverAsync();
    });

    /// <summary>A volume of the local driver and a backup use the same server.</summary>
    private async Task UseShareWithoutDriverAsync()
    {
        string server = Lab.AddressOf("m1"), repository = $"nfs://{server}/backups?vers=4.1 --secret password";
        await ClusterAsync(
            "service create --name plain --constraint node.hostname==w1 --mount src=data,dst=/data "
            + $"--mount src=share,dst=/share,volume-opt=type=nfs,\"volume-opt=o=addr={server},vers=4.1\",volume-opt=device=:/ lab/web:1");
        await ShellAsync("plain", "w1", "mkdir /share/backups && echo plain | tee /share/file /data/file");
        Assert.Equal("plain", await OnHostAsync("m1", "cat", Export + "/file"));

        (await _lab.ClusterWithInputAsync("m1", "open sesame", ["secret", "create", "password", "-"], _ct)).OrThrow();
        await ClusterAsync($"volume backup create --to {repository} data");
        await ClusterAsync($"volume backup restore --from {repository} --node w1 data restored");
        await ClusterAsync("service update --mount-add src=restored,dst=/restored plain");
        Assert.Equal("plain", await ShellAsync("plain", "w1", "cat /restored/file"));
        await ClusterAsync("service rm --wait plain");
        await ClusterAsync("volume rm --node w1 data restored");
        await _lab.RemoveSecretAsync("password", _ct);
    }

    private Task RunAsync(LabFixture fixture, string program, string moreOfImage, Func<Task> test) => fixture.RunAsync(output, async (lab, ct) =>
    {
        (_lab, _ct) = (lab, ct);
        string context = Directory.CreateDirectory($"{lab.StateDirectory}/{program}").FullName;
        File.Copy(Path.Combine(CsiFactAttribute.Drivers!, program), Path.Combine(context, program));
        await File.WriteAllTextAsync(context + "/Dockerfile", $"FROM lab/web:1\nCOPY {program} /\n{moreOfImage}\n", ct);
        await OnHostAsync("m1", "cluster", "image", "build", "-t", "csi/" + program, context);
        await test();
        foreach (string host in lab.Hosts) Assert.Empty(await MountsOfAsync(host));
        Assert.Equal("", await ClusterAsync("volume ls --cluster -q"));
        await ClusterAsync("stack rm driver");
    }, more: TimeSpan.FromMinutes(20));

    private async Task<string> ClusterAsync(string command) => (await _lab.ClusterAsync(command.Split(' '), _ct)).OrThrow().Output.Trim();

    private async Task<string> OnHostAsync(string host, params string[] command) =>
        (await _lab.ExecuteAsync(host, command, _ct)).OrThrow().Output.Trim();

    private async Task DeployAsync(string name, string stack) =>
        (await _lab.ClusterWithInputAsync("m1", stack, ["stack", "deploy", "-c", "-", name], _ct)).OrThrow();

    private async Task<string> TaskOnAsync(string service, string host) =>
        (await _lab.TasksAsync(service, _ct)).Single(task => task.IsRunning && task.Host == host).Id;

    private async Task<string> ShellAsync(string service, string host, string script) =>
        (await _lab.ClusterAsync(["exec", await TaskOnAsync(service, host), "sh", "-c", script], _ct)).OrThrow().Output.Trim();

    private Task DriverAnswersAsync(string driver) => UntilAsync($"all nodes report {driver}", async () =>
        (await ClusterAsync("node inspect m1 w1")).Split($"\"{driver}\"").Length == 3);

    private Task RunsOnAsync(string service, string hosts) => UntilAsync($"{service} runs on {hosts}", async () => hosts == string.Join(
        ' ', (await _lab.TasksAsync(service, _ct)).Where(static task => task.State == "Running").Select(static task => task.Host).Order()));

    private Task StatusAsync(string volume, string text) => UntilAsync($"volume {volume} says '{text}'", async () =>
        (await ClusterAsync($"volume inspect {volume} -f {{{{.ClusterVolume.Status}}}}")).Contains(text, StringComparison.Ordinal));

    private Task UntilAsync(string what, Func<Task<bool>> holds) => Eventually.HoldsAsync(
        what, Limit, async _ => await holds() ? null : await ClusterAsync("volume ls --cluster"), _ct);

    private async Task<string> DriverProcessAsync(string host) =>
        await ClusterAsync($"task inspect {await TaskOnAsync("driver_driver", host)} -f {{{{.Status.ContainerStatus.PID}}}}");

    private async Task<IEnumerable<string>> MountsOfAsync(string host) => (await OnHostAsync(host, "cat", "/proc/self/mounts"))
        .Split('\n').Where(line => line.Contains($" {_lab.RunDirectory}/{host}/csi/volumes/", StringComparison.Ordinal));
}

public sealed class CsiLabFixture() : LabFixture(managers: 1, workers: 1, "--allow", "privileged");

public sealed class CsiMachineLabFixture() : LabFixture(managers: 1, workers: 1, "--vm", "--allow", "privileged");

/// <summary>A test that needs the programs of real CSI drivers.</summary>
public sealed class CsiFactAttribute : FactAttribute
{
    private const string Variable = "CLUSTER_CSI_DRIVERS";

    public CsiFactAttribute()
    {
        if (Drivers is null) Skip = $"{Variable} names no directory with the programs hostpathplugin and nfsplugin";
    }

    public static string? Drivers => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } directory ? directory : null;
}
