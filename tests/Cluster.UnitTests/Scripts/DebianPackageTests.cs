using Xunit;

namespace Cluster.UnitTests.Scripts;

/// <summary>What apt does with the Debian package's relations. It only simulates, on a database of the test's own.</summary>
[Needs("git", "apt-get")]
public sealed class DebianPackageTests
{
    private const string NodeWithDocker = """
        here=$PWD/deploy
        mkdir -p root/usr/bin lists/partial repository none
        echo GLIBC_2.34 >root/usr/bin/cluster
        eval "$(sed -n '/^describe() {/,/^}/p' deploy/package)"
        stanza() { printf '%s\n' "Package: $1" 'Version: 99' 'Architecture: all' "${@:2}" ''; }
        installed='Status: install ok installed'
        {
            describe root 1 all
            printf '%s\n\n' "$installed"
            for name in libc6 libssl3 nftables iproute2 mount passwd procps wireguard-tools tini-static tzdata; do
                stanza $name "$installed"
            done
            stanza containerd.io "$installed" {Provides,Conflicts,Replaces}': containerd, runc'
            stanza docker-ce "$installed" 'Depends: containerd.io'
        } >status
        { stanza containerd 'Depends: runc' 'Filename: a' 'Size: 1'; stanza runc 'Filename: b' 'Size: 1'; } >repository/Packages
        echo "deb [trusted=yes] file:$PWD/repository ./" >sources.list
        apt() {
            apt-get -o "Dir::State=$PWD" -o "Dir::Cache=$PWD" -o "Dir::Log=$PWD" \
                -o "Dir::State::status=$PWD/status" -o APT::Sandbox::User=root -o "Dir::Etc::Parts=$PWD/none" \
                -o "Dir::Etc::SourceList=$PWD/sources.list" -o "Dir::Etc::SourceParts=$PWD/none" "$@"
        }
        apt update >&2
        """;

    [Theory]
    [InlineData("purge", "Purg")]
    [InlineData("remove", "Remv")]
    public async Task Uninstalling_Docker_replaces_its_containerd_and_keeps_Cluster(string verb, string removal)
    {
        string[] plan = await ScratchRepository.RunAsync(
            NodeWithDocker,
            $"apt --simulate {verb} docker-ce containerd.io | grep -oE '^(Purg|Remv|Inst) [^ ]+' | sort"
        );

        Assert.Equal(["Inst containerd", "Inst runc", $"{removal} containerd.io", $"{removal} docker-ce"], plan);
    }
}
