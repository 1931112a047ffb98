using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Members;

/// <summary>
/// One service for each member, with a shared limit and a shared name for the primary. The lab is not shared, because
/// 'volume snapshot prepare' stops nothing once a node keeps new volumes in its pool.
/// </summary>
[Trait("Suite", "data")]
public sealed class MemberGroupTests(ITestOutputHelper output)
{
    private const string Functions = """
        task() { cluster service ps --quiet --filter desired-state=running "group_$1"; }
        says() { local text=$1; shift; "$@" >said 2>&1 || true; grep -qe "$text" said; }
        leads_to() {
            local each='for address in $(nslookup -type=a db. | sed -n "s/^Address: //p"); do nc -w 5 $address 7000 </dev/null; done'
            [[ $(cluster exec group_two sh -c "$each" 2>/dev/null) == "$1" ]]
        }

        """;

    private const string Deploy = """
        cat >group.yml <<'END'
        x-member: &member
          image: lab/web:1
          init: true
          entrypoint: [nc, -ll, -p, "7000", -e, hostname]
          networks: {default: {aliases: [db]}}
          x-cluster-primary: {test: test -e /data/primary}
          x-cluster-readiness: {test: test ! -e /data/behind, interval: 1s, retries: 1}
        services:
          one:
            <<: *member
            hostname: one
            volumes: [one:/data]
            deploy: {x-cluster-members: {group: db}, placement: {constraints: [node.hostname==w1]}}
          two:
            <<: *member
            hostname: two
            volumes: [two:/data]
            deploy: {x-cluster-members: {group: db}, placement: {constraints: [node.hostname==m1]}}
        volumes:
          one:
          two:
        END
        cluster stack deploy --detach -c group.yml group
        until cluster exec group_one touch /data/primary; do sleep 1; done
        """;

    private const string NameFollowsThePrimary = """
        until leads_to one; do sleep 1; done
        cluster exec group_one rm /data/primary
        cluster exec group_two touch /data/primary
        until leads_to two; do sleep 1; done
        """;

    private const string OneWaitsForTheOther = """
        first=$(task one)
        cluster exec group_two touch /data/behind
        until says 'not ready' cluster explain group_two; do sleep 1; done
        says 'cannot stop now.*waits for group_two' cluster volume snapshot prepare --node w1 group_one
        cluster service update --detach --env-add RELEASE=2 group_one
        until says 'waits for group_two' cluster explain group_one; do sleep 1; done
        [[ $(task one) == "$first" ]]

        cluster exec group_two rm /data/behind
        until [[ $(cluster exec group_one sh -c 'echo $RELEASE') == 2 ]]; do sleep 1; done
        leads_to two
        """;

    [Fact]
    public async Task A_group_has_one_primary_and_one_limit()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(12), TimeProvider.System);
        Lab lab = DisposableLab.Create("group", managers: 1, workers: 1);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "group")).FullName;
        foreach (string script in (string[])[Deploy, NameFollowsThePrimary, OneWaitsForTheOther])
        {
            await lab.TypeAsync(output, "m1", directory, Functions + script, ct);
        }
    }
}
