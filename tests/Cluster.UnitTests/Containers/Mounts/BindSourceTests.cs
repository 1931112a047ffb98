using Cluster.Agent.Runtime;
using Cluster.Containers.Mounts;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Containers.Mounts;

public sealed class BindSourceTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Makes_what_is_missing_where_that_is_wanted_and_leaves_the_rest()
    {
        string file = Path.Combine(_directory, "some.conf");
        File.WriteAllText(file, "a");
        BindSource.MakeMissing([Bind("a/b"), Bind("some.conf"), Bind("strict") with { CreatesSource = false }]);
        Assert.True(Directory.Exists(Path.Combine(_directory, "a/b")));
        Assert.Equal("a", File.ReadAllText(file));
        Assert.False(Path.Exists(Path.Combine(_directory, "strict")));
        Assert.Contains(
            "some.conf/below is missing, and cannot be created",
            Assert.Throws<RuntimeException>(() => BindSource.MakeMissing([Bind("some.conf/below")])).Message,
            StringComparison.Ordinal);
    }

    private Mount Bind(string path) => new() { Type = MountType.Bind, Source = Path.Combine(_directory, path), Target = "/a", CreatesSource = true };
}
