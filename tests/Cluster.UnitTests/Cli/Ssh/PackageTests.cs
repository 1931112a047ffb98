using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.Client.CommandLine;
using Cluster.Setup;
using Cluster.Setup.Maintenance;
using Xunit;
using ApiNode = Cluster.Api.V1.Node;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Ssh;

/// <summary>Which package a host gets, in a setup and in an upgrade.</summary>
public sealed class PackageTests : IDisposable
{
    private const string Earlier = "0.2.0+20261201000000.gffff";
    private const string Later = "0.2.0+20261229000000.g0000";

    private readonly string _directory = Directory.CreateTempSubdirectory("packages-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void This_version_is_known_to_read_its_own_feature_level()
    {
        Version own = typeof(PackageVersion).Assembly.GetName().Version!;
        Assert.Equal(Cluster.Model.FeatureLevels.Supported, PackageVersion.Parse(own.ToString(3))!.FeatureLevel);
    }

    [Fact]
    public void Takes_only_the_newest_version_of_a_directory()
    {
        Write("cluster_0.9.0_arm64.deb");
        Write("cluster_0.10.0+1_amd64.deb");
        Write("cluster_0.11.0_linux_amd64.tar.gz");

        PackageSet packages = PackageSet.Find([_directory])!;

        Assert.Equal("cluster_0.10.0+1_amd64.deb", packages.For("amd64")?.Name);
        Assert.Null(packages.For("arm64"));
    }

    [Fact]
    public void Refuses_mixed_versions_and_other_names()
    {
        string[] mixed = [Write($"cluster_{Earlier}_amd64.deb"), Write($"cluster_{Later}_arm64.deb")];

        AssertRefused("different versions", () => PackageSet.Find(mixed));
        AssertRefused("is not named", () => PackageSet.Find([Write("cluster.deb")]));
    }

    [Fact]
    public async Task Checks_a_package_against_the_list_beside_it()
    {
        PackageFile package = PackageFile.Of(Write("cluster_0.2.0_amd64.deb"))!;
        string sum = Convert.ToHexStringLower(SHA256.HashData("content"u8));
        Assert.Equal(sum, await package.VerifyAsync(default));

        Write("SHA256SUMS", $"{sum} *./{package.Name}\n");
        Assert.Equal(sum, await package.VerifyAsync(default));

        Write(package.Name, "damaged");
        await Assert.ThrowsAsync<CliException>(() => package.VerifyAsync(default));

        Write(package.Name);
        Write("SHA256SUMS", $"{sum}  cluster_0.2.0_arm64.deb\n");
        await Assert.ThrowsAsync<CliException>(() => package.VerifyAsync(default));
    }

    [Fact]
    public void A_new_host_gets_the_package_of_its_architecture_or_keeps_what_it_has()
    {
        PackageSet packages = PackageSet.Find([Write($"cluster_{Earlier}_arm64.deb")])!;

        Assert.Equal("arm64", Choose("apt=yes\narchitecture=aarch64", packages)?.Architecture);
        Assert.Null(Choose($"daemon={Later}\npackage=", packages));
        Assert.Null(Choose($"apt=yes\ndaemon={Later}\npackage=installed {Later}", null));
        AssertRefused("no package for amd64", () => Choose("apt=yes\narchitecture=amd64", packages));
        AssertRefused("name it with --package", () =>
            Choose($"apt=yes\ndaemon={Later}\npackage=unpacked {Later}", null)
        );
        AssertRefused("is newer", () => Choose($"apt=yes\ndaemon={Later}\npackage=installed {Later}", packages));
        AssertRefused("has no apt", () => Choose("architecture=arm64", packages));

        static PackageFile? Choose(string facts, PackageSet? packages) =>
            SetupRules.ChoosePackage("ssh://a", new HostFacts(facts), packages);
    }

    [Theory]
    [InlineData(Later, "0.1.0", 2, false, null)]
    [InlineData(Earlier, Later, 3, false, "add --allow-downgrade")]
    [InlineData(Earlier, Later, 3, true, null)]
    [InlineData("0.1.0", Later, 2, true, null)]
    [InlineData("0.1.0", Later, 3, true, "feature level 3")]
    [InlineData(Later, "0.3.0", 3, true, null)]
    [InlineData(Later, "0.3.0", 4, true, "feature level 4")]
    public void Downgrades_only_on_request_and_within_the_feature_level(
        string package,
        string running,
        int level,
        bool allowsDowngrade,
        string? reason
    )
    {
        UpgradeRules rules = new(PackageSet.Find([Write($"cluster_{package}_amd64.deb")])!, level, allowsDowngrade);
        ApiNode node = new()
        {
            Spec = new NodeSpec { Name = "m1" },
            Description = new NodeDescription { EngineVersion = running },
        };

        string? obstacle = rules.FindObstacle(node, new HostFacts("apt=yes\narchitecture=amd64"));

        Assert.Equal(reason is null, obstacle is null);
        Assert.Contains(reason ?? "", obstacle ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.2.0", "", true)]
    [InlineData("0.1.0", "", false)]
    [InlineData("0.2.0", "containerd does not respond", false)]
    public void A_resumed_upgrade_skips_only_nodes_that_work_with_the_new_version(
        string running,
        string obstacle,
        bool isDone
    )
    {
        UpgradeRules rules = new(
            PackageSet.Find([Write("cluster_0.2.0_amd64.deb")])!,
            featureLevel: 2,
            allowsDowngrade: false
        );
        ApiNode node = new()
        {
            Status = new() { State = NodeState.Ready },
            Description = new NodeDescription { EngineVersion = running, TaskObstacle = obstacle },
        };

        Assert.Equal(isDone, rules.IsDone(node));
    }

    private static void AssertRefused(string reason, Func<object?> action) =>
        Assert.Contains(reason, Assert.Throws<CliException>(action).Message, StringComparison.Ordinal);

    private string Write(string name, string content = "content")
    {
        string path = Path.Combine(_directory, name);
        File.WriteAllText(path, content);
        return path;
    }
}
