using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Containers.Devices;
using Xunit;

namespace Cluster.UnitTests.Containers.Devices;

public sealed class DeviceInterfaceTests : IDisposable
{
    /// <summary>In the shape that vendors' tools write: each device by its index and by its id, and all of them.</summary>
    private const string TwoGpus = """
        ---
        cdiVersion: 0.5.0
        kind: lab.example/gpu
        containerEdits:
          env: [DRIVER=1]
        devices:
          - name: "0"
            containerEdits: &first
              deviceNodes: [{path: /dev/gpu0, hostPath: /dev/null}]
          - name: 1
            containerEdits: &second
              deviceNodes:
                - path: /dev/gpu1
                  hostPath: /dev/zero
          - {name: GPU-6f1c, containerEdits: *first}
          - {name: GPU-90ab, containerEdits: *second}
          - name: all
            containerEdits:
              deviceNodes: [{path: /dev/gpu0, hostPath: /dev/null}, {path: /dev/gpu1, hostPath: /dev/zero}]
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("cdi").FullName;

    private DeviceInterface Devices => new([_directory]);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("\n", false)]
    [InlineData("\r\n", true)]
    public void Counts_each_device_of_a_yaml_file_once(string lineEnd, bool hasByteOrderMark)
    {
        string path = Path.Combine(_directory, "gpu.yaml");
        File.WriteAllText(path, TwoGpus.ReplaceLineEndings(lineEnd), new UTF8Encoding(hasByteOrderMark));
        Assert.Equal("lab.example/gpu=0,lab.example/gpu=1", Assert.Single(Devices.List()).ToString());

        DeviceEdits edits = Devices.Add(DeviceEdits.None, ["lab.example/gpu=0", "lab.example/gpu=1"]);
        Assert.Equal(["/dev/gpu0", "/dev/gpu1"], edits.Devices.Select(static device => device.Path));
        Assert.Equal(["DRIVER=1"], edits.Env);
    }

    [Theory]
    [InlineData("broken.yaml", "devices: [\nkind: x")]
    [InlineData("broken.json", "{")]
    public void Uses_the_other_files_and_names_one_that_cannot_be_read(string name, string text)
    {
        File.WriteAllText(Path.Combine(_directory, name), text);
        File.WriteAllText(Path.Combine(_directory, "gpu.yml"), TwoGpus);
        Assert.Equal(2, Assert.Single(Devices.List()).Count);
        RuntimeException missing = Assert.Throws<RuntimeException>(() => Devices.Add(DeviceEdits.None, ["a.b/c=0"]));
        Assert.Contains($"{name} cannot be read", missing.Message, StringComparison.Ordinal);
    }
}
