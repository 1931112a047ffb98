using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Packages;

/// <summary>What <c>apt purge</c> leaves of a node's state, which is in memory here: the package's own script on it, without the package.</summary>
[Trait("Suite", "hosts")]
public sealed class PurgeTests
{
    private static readonly string Script = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "debian", "postrm");

    [Theory]
    [InlineData("volumes/data/row volumes/.about-data", "volumes/.about-data volumes/data/row", true)]
    [InlineData("volumes/.anonymous-x-0/row", "volumes/bf620756c99e017810ab193381471c7519f39779b7a8bad8b60a74fc8d2cca7c/row", true)]
    [InlineData("", "", false)]
    [InlineData("node/keys raft/1/log volumes/data/row", "containerd/image node/keys raft/1/log volumes/data/row", false)]
    public async Task Keeps_volumes_and_says_where_and_keeps_all_of_a_node_that_has_not_left(string files, string kept, bool isSaid)
    {
        using var limit = new CancellationTokenSource(Eventually.Patience, TimeProvider.System);
        var script = $$"""
            set -e
            mount -t tmpfs tmpfs /var/lib
            mkdir -p /var/lib/cluster/volumes /var/lib/bin
            printf '#!/bin/sh\n' | tee /var/lib/bin/deb-systemd-helper >/var/lib/bin/systemctl
            chmod +x /var/lib/bin/*
            cd /var/lib/cluster
            for file in containerd/image {{files}}; do mkdir -p "${file%/*}"; echo x >$file; done
            PATH=/var/lib/bin:$PATH sh '{{Script}}' purge
            if [ -d /var/lib/cluster ]; then cd /var/lib/cluster; find . -type f -printf 'left %P\n' | sort; fi
            """;
        var result = (await Command.RunAsync("unshare", ["--mount", "--propagation", "private", "bash", "-c", script], limit.Token)).OrThrow();
        var left = result.Output.Split('\n').Where(line => line.StartsWith("left ", StringComparison.Ordinal)).Select(line => line[5..]);
        Assert.Equal(kept, string.Join(' ', left));
        Assert.Equal(isSaid, result.Output.Contains("stay in /var/lib/cluster/volumes", StringComparison.Ordinal));
    }
}
