using Cluster.Agent.Runtime;
using Cluster.Containers.Files;
using Cluster.Containers.Spec;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Containers.Files;

public sealed class SecretLayoutTests
{
    [Fact]
    public void Puts_secrets_into_one_directory_and_mounts_the_others_one_by_one()
    {
        SecretLayout layout = SecretLayout.Of([Secret("a"), Secret("sub/b"), Secret("/etc/key"), Config("c"), Config("/run/secrets/d")], "/m", []);
        Assert.Equal(["secrets/a", "secrets/sub/b", "2", "3", "secrets/d"], layout.Secrets.Select(file => file.Path));
        Assert.Equal(
            [("/run/secrets", "/m/secrets"), ("/etc/key", "/m/2"), ("/c", "/m/3")], layout.Mounts.Select(mount => (mount.Destination, mount.Source)));
        Assert.All(layout.Mounts, mount => Assert.Contains("ro", mount.Options));
    }

    [Fact]
    public void Refuses_two_things_at_one_place()
    {
        OciMount volume = new("/data", "bind", "/v", []), run = new("/run/secrets", "bind", "/v", []);
        Assert.Contains("/run/secrets/a", Refusal([Secret("a"), Secret("./a")]), StringComparison.Ordinal);
        Assert.Contains("/data", Refusal([Config("data")], volume), StringComparison.Ordinal);
        Assert.Contains("/run/secrets", Refusal([Secret("a")], run), StringComparison.Ordinal);
        Assert.Contains("/run/secrets", Refusal([Secret("a"), Config("/run/secrets")]), StringComparison.Ordinal);
        Assert.Contains("'/'", Refusal([Config("/")]), StringComparison.Ordinal);
    }

    private static string Refusal(ContainerSecret[] files, params OciMount[] others) =>
        Assert.Throws<RuntimeException>(() => SecretLayout.Of(files, "/m", others)).Message;

    private static ContainerSecret Secret(string target) => new(SecretKind.Secret, target, 0, 0, 0x124, [1]);

    private static ContainerSecret Config(string target) => new(SecretKind.Config, target, 0, 0, 0x124, [1]);
}
