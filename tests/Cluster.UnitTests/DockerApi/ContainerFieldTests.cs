using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Reading;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>
/// All fields of Docker's HostConfig and container Config (API 1.54), each with what becomes of it: what is asked for is shown again, or refused by
/// the field's name. Whoever teaches the reader a new one adds it here.
/// </summary>
public sealed class ContainerFieldTests
{
    private const string Config = "", HostConfig = "HostConfig.";

    /// <summary>What a client may ask for, and finds again with <c>inspect</c>.</summary>
    private static readonly SortedDictionary<string, string> Kept = new(StringComparer.Ordinal)
    {
        [Config + "AttachStderr"] = "true",
        [Config + "AttachStdout"] = "true",
        [Config + "Cmd"] = """["--port","80"]""",
        [Config + "Domainname"] = "\"example.org\"",
        [Config + "Entrypoint"] = """["serve"]""",
        [Config + "Env"] = """["A=1"]""",
        [Config + "ExposedPorts"] = """{"9090/tcp":{}}""",
        [Config + "Healthcheck"] = """{"Test":["CMD","true"],"Retries":2}""",
        [Config + "Hostname"] = "\"web\"",
        [Config + "Image"] = "\"lab/other:1\"",
        [Config + "Labels"] = """{"a":"b"}""",
        [Config + "OpenStdin"] = "true",
        [Config + "StdinOnce"] = "true",
        [Config + "StopSignal"] = "\"SIGINT\"",
        [Config + "StopTimeout"] = "30",
        [Config + "Tty"] = "true",
        [Config + "User"] = "\"1000\"",
        [Config + "Volumes"] = """{"/anonymous":{}}""",
        [Config + "WorkingDir"] = "\"/srv\"",
        [HostConfig + "AutoRemove"] = "true",
        [HostConfig + "Binds"] = """["data:/data:ro"]""",
        [HostConfig + "BlkioDeviceReadBps"] = """[{"Path":"/dev/sda","Rate":1024}]""",
        [HostConfig + "BlkioDeviceReadIOps"] = """[{"Path":"/dev/sda","Rate":10}]""",
        [HostConfig + "BlkioDeviceWriteBps"] = """[{"Path":"/dev/sda","Rate":1024}]""",
        [HostConfig + "BlkioDeviceWriteIOps"] = """[{"Path":"/dev/sda","Rate":10}]""",
        [HostConfig + "BlkioWeight"] = "300",
        [HostConfig + "BlkioWeightDevice"] = """[{"Path":"/dev/sda","Weight":300}]""",
        [HostConfig + "CapAdd"] = """["NET_ADMIN"]""",
        [HostConfig + "CapDrop"] = """["CHOWN"]""",
        [HostConfig + "CgroupnsMode"] = "\"private\"",
        [HostConfig + "CpuPeriod"] = "50000",
        [HostConfig + "CpuQuota"] = "25000",
        [HostConfig + "CpuShares"] = "512",
        [HostConfig + "CpusetCpus"] = "\"0-1\"",
        [HostConfig + "CpusetMems"] = "\"0\"",
        [HostConfig + "DeviceCgroupRules"] = """["c 1:3 r"]""",
        [HostConfig + "DeviceRequests"] = """[{"Driver":"cdi","DeviceIDs":["lab.example/gpu=all"]}]""",
        [HostConfig + "Devices"] = """[{"PathOnHost":"/dev/fuse","PathInContainer":"/dev/fuse","CgroupPermissions":"rwm"}]""",
        [HostConfig + "Dns"] = """["192.0.2.53"]""",
        [HostConfig + "DnsOptions"] = """["ndots:1"]""",
        [HostConfig + "DnsSearch"] = """["lab"]""",
        [HostConfig + "ExtraHosts"] = """["db:192.0.2.1"]""",
        [HostConfig + "GroupAdd"] = """["44"]""",
        [HostConfig + "Init"] = "true",
        [HostConfig + "IpcMode"] = "\"host\"",
        [HostConfig + "Isolation"] = "\"default\"",
        [HostConfig + "Links"] = """["/db:/web/database"]""",
        [HostConfig + "LogConfig"] = """{"Type":"local","Config":{"max-size":"1m"}}""",
        [HostConfig + "Memory"] = "67108864",
        [HostConfig + "MemoryReservation"] = "33554432",
        [HostConfig + "MemorySwap"] = "-1",
        [HostConfig + "Mounts"] = """[{"Type":"image","Source":"lab/files:1","Target":"/files"}]""",
        [HostConfig + "NanoCpus"] = "500000000",
        [HostConfig + "NetworkMode"] = "\"container:db\"",
        [HostConfig + "OomScoreAdj"] = "5",
        [HostConfig + "PidMode"] = "\"container:db\"",
        [HostConfig + "PidsLimit"] = "100",
        [HostConfig + "PortBindings"] = """{"80/tcp":[{"HostIp":"127.0.0.1","HostPort":"8080"}]}""",
        [HostConfig + "Privileged"] = "true",
        [HostConfig + "PublishAllPorts"] = "true",
        [HostConfig + "ReadonlyRootfs"] = "true",
        [HostConfig + "RestartPolicy"] = """{"Name":"on-failure","MaximumRetryCount":3}""",
        [HostConfig + "Runtime"] = "\"runc\"",
        [HostConfig + "SecurityOpt"] = """["no-new-privileges"]""",
        [HostConfig + "ShmSize"] = "1048576",
        [HostConfig + "StorageOpt"] = """{"size":"1073741824"}""",
        [HostConfig + "Sysctls"] = """{"net.core.somaxconn":"1024"}""",
        [HostConfig + "Tmpfs"] = """{"/run":"size=3M,exec","/tmp":""}""",
        [HostConfig + "UTSMode"] = "\"host\"",
        [HostConfig + "Ulimits"] = """[{"Name":"nofile","Soft":10,"Hard":20}]""",
        [HostConfig + "VolumesFrom"] = """["db:ro"]""",
    };

    /// <summary>What is so anyway, or is the client's own affair.</summary>
    private static readonly SortedDictionary<string, string> Taken = new(StringComparer.Ordinal)
    {
        [Config + "ArgsEscaped"] = "true",
        [Config + "AttachStdin"] = "true",
        [Config + "OnBuild"] = """["RUN true"]""",
        [HostConfig + "UnknownToDocker"] = "1",
        [HostConfig + "ConsoleSize"] = "[24,80]",
        [HostConfig + "ContainerIDFile"] = "\"/run/id\"",
        [HostConfig + "MemorySwappiness"] = "-1",
        [HostConfig + "UsernsMode"] = "\"host\"",
        [HostConfig + "VolumeDriver"] = "\"local\"",
    };

    private static readonly SortedDictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        [Config + "MacAddress"] = "\"02:42:ac:14:00:02\"",
        [Config + "NetworkDisabled"] = "true",
        [Config + "Shell"] = """["sh"]""",
        [HostConfig + "Annotations"] = """{"a":"b"}""",
        [HostConfig + "Cgroup"] = "\"x\"",
        [HostConfig + "CgroupParent"] = "\"/x\"",
        [HostConfig + "CgroupnsMode"] = "\"host\"",
        [HostConfig + "CpuCount"] = "1",
        [HostConfig + "CpuPercent"] = "1",
        [HostConfig + "CpuRealtimePeriod"] = "1000",
        [HostConfig + "CpuRealtimeRuntime"] = "1000",
        [HostConfig + "IOMaximumBandwidth"] = "1",
        [HostConfig + "IOMaximumIOps"] = "1",
        [HostConfig + "IpcMode"] = "\"container:db\"",
        [HostConfig + "Isolation"] = "\"hyperv\"",
        [HostConfig + "KernelMemory"] = "1024",
        [HostConfig + "KernelMemoryTCP"] = "1024",
        [HostConfig + "MaskedPaths"] = "[]",
        [HostConfig + "PidMode"] = "\"other\"",
        [HostConfig + "ReadonlyPaths"] = "[]",
        [HostConfig + "Runtime"] = "\"kata\"",
        [HostConfig + "UsernsMode"] = "\"private\"",
        [HostConfig + "VolumeDriver"] = "\"rexray\"",
    };

    public static TheoryData<string> KeptFields => [.. Kept.Keys];

    public static TheoryData<string> TakenFields => [.. Taken.Keys];

    public static TheoryData<string> RefusedFields => [.. Refused.Keys];

    [Theory]
    [MemberData(nameof(KeptFields))]
    public void Is_shown_as_it_was_asked_for(string field)
    {
        JsonObject shown = Create(field, Kept[field]);
        JsonNode? value = field.StartsWith(HostConfig, StringComparison.Ordinal)
            ? shown["HostConfig"]![field[HostConfig.Length..]]
            : shown["Config"]![field];
        Assert.True(Holds(value, JsonNode.Parse(Kept[field])), $"{field} is shown as {value?.ToJsonString() ?? "null"}");
    }

    [Theory]
    [MemberData(nameof(TakenFields))]
    public void Says_what_is_so_anyway(string field) => Create(field, Taken[field]);

    [Theory]
    [MemberData(nameof(RefusedFields))]
    public void Is_refused_by_its_name(string field) =>
        Assert.Contains(field, Assert.Throws<ApiException>(() => Create(field, Refused[field])).Message, StringComparison.Ordinal);

    [Fact]
    public void Nothing_is_shown_that_is_not_in_these_lists() => Assert.Empty(
        ((JsonObject)Create(Config + "Tty", "false")["HostConfig"]!).Select(static field => HostConfig + field.Key).Except(Kept.Keys)
            .Except([HostConfig + "MemorySwappiness"])); // always null

    /// <summary>What <c>inspect</c> says of a container that was created with one field.</summary>
    private static JsonObject Create(string field, string value)
    {
        JsonObject host = [], body = new() { ["Image"] = "lab/web:1", ["HostConfig"] = host };
        if (field.StartsWith(HostConfig, StringComparison.Ordinal)) host[field[HostConfig.Length..]] = JsonNode.Parse(value);
        else body[field] = JsonNode.Parse(value);
        LocalContainer container = new() { Id = "1", Spec = LocalContainerReader.Read("web", body).ToProto(), Status = new LocalContainerStatus() };
        return (JsonObject)JsonNode.Parse(LocalContainerJson.Of(container).ToJsonString())!;
    }

    /// <summary>There may be more in an object than was asked for.</summary>
    private static bool Holds(JsonNode? shown, JsonNode? wanted) => (shown, wanted) switch
    {
        (JsonObject all, JsonObject some) => some.All(field => all.ContainsKey(field.Key) && Holds(all[field.Key], field.Value)),
        (JsonArray all, JsonArray some) => all.Count == some.Count && all.Zip(some).All(static pair => Holds(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(shown, wanted),
    };
}
