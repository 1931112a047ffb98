using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>A manager works on the files, snapshots and backups of a worker's volume. Needs restic and sshd.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class VolumeDataTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    /// <summary>The service writes each number to a and then to b, so in a snapshot b is at most one behind.</summary>
    private const string Script = """
        cd "$(mktemp -d)"
        mkdir site repository; echo hello >site/index.html
        cluster volume load --node w1 db < <(tar -c site)
        cluster service create -q --name app --mount source=db,target=/data --entrypoint sh lab/web:1 \
            -c 'trap exit TERM; while :; do i=$((i+1)); echo $i >>/data/a; echo $i >>/data/b; sleep 0.01; done'
        [[ $(cluster volume ls --format '{{.Name}} {{.Node}} {{.Services}}') == 'db w1 app' ]]
        cluster volume snapshot create db one
        cluster volume cp --snapshot one db:/ one
        behind=$(($(wc -l <one/a) - $(wc -l <one/b)))
        [[ $behind == [01] ]]

        echo secret | cluster secret create password -
        cluster volume backup create --to "$PWD/repository" --secret password --keep-last 1 --schedule '* * * * *' db
        cluster volume backup create db
        cluster volume move db m1
        until [[ $(cluster volume snapshot ls --format '{{.Name}} {{.Node}}' db) == 'one m1' ]]; do sleep 0.2; done
        cluster volume cp --snapshot one db:/ moved
        diff -r one moved
        cluster volume cp site db:/later
        until cluster service ps --format '{{.Node}} {{.CurrentState}}' backup-db | grep -i '^m1 complete'; do sleep 1; done
        cluster service rm --wait backup-db
        cluster volume backup create --to "$PWD/repository" --secret password --keep-last 1 db
        [[ $(cluster volume backup ls --from "$PWD/repository" --secret password -q db | wc -l) == 1 ]]
        cluster volume backup restore --from "$PWD/repository" --secret password db again
        [[ $(cluster volume save again | tar -xO ./later/index.html) == hello ]]

        cluster service rm --wait app
        cluster secret rm password
        cluster volume rm db again
        [[ -z $(cluster volume ls -q --all-nodes; cluster volume snapshot ls -q) ]]
        rm -r "$PWD"
        """;

    /// <summary>The service exits when it is stopped, and its restart policy would not start it again.</summary>
    private const string RestoreScript = """
        cd "$(mktemp -d)"
        mkdir repository; echo secret | cluster secret create password -; echo wrong | cluster secret create wrong -
        repository=("$PWD/repository" --secret password)
        fails() { local reason=$1; shift; ! "$@" 2>errors || exit 1; grep -e "$reason" errors; }
        write() { cluster exec app sh -c "echo $1 >/data/row; touch -d @1 /data/row"; }
        has() { [[ $(cluster exec app cat /data/row) == "$1" ]]; }
        cluster volume create --label team=shop shop
        cluster service create -q --name app --restart-condition none --mount source=shop,target=/data \
            --entrypoint sh lab/web:1 -c 'trap exit TERM; while :; do sleep 0.1; done'

        # Both commands find no repository.
        write one; cluster volume backup create --to "${repository[@]}" shop & other=$!
        cluster volume backup create --to "${repository[@]}" shop
        wait $other
        [[ $(ls repository/keys | wc -l) == 1 ]]

        # This version has the same size and time.
        write two; cluster volume backup create --to "${repository[@]}" --keep-last 1 shop
        fails 'does not exist' cluster volume backup create --to "$PWD/none" --secret password --schedule @daily shop
        fails 'wrong password' cluster volume backup create --to "$PWD/repository" --secret wrong --schedule @daily shop
        [[ $(cluster service ls --format '{{.Name}}') == app ]]

        write bad
        cluster volume backup restore --from "${repository[@]}" shop
        has two
        cluster volume restore shop "$(cluster volume snapshot ls -q shop)"
        has bad

        # The data is lost, and its successor is empty.
        volumes=$(dirname "$(cluster volume inspect --format '{{.Mountpoint}}' shop)")
        cluster service scale app=0
        rm -r "$(realpath "$volumes/shop")"; rm -f "$volumes/shop"
        cluster service scale -d app=1
        cluster volume backup restore --from "${repository[@]}" shop
        has two
        [[ $(cluster volume inspect --format '{{.Labels.team}}' shop) == shop ]]
        cluster service rm --wait app; cluster volume rm shop; cluster volume create shop
        cluster volume backup create --to "${repository[@]}" --keep-last 1 shop
        [[ $(cluster volume backup ls --from "${repository[@]}" --format '{{.VolumeID}}' shop | sort -u | wc -l) == 2 ]]

        # A restore that is killed leaves nothing.
        head -c 200M /dev/urandom >"$volumes/shop/large"; cluster volume backup create --to "${repository[@]}" shop
        cluster volume backup restore --from "${repository[@]}" shop part & restore=$!
        until job=$(cluster service ls --format '{{.Name}}' | grep volume-restore); do sleep 0.1; done
        kill -KILL $restore
        while compgen -G "$volumes/.spare-*"; do sleep 0.2; done
        [[ ! -e $volumes/part ]]

        cluster service rm --wait "$job"; cluster secret rm password wrong; cluster volume rm shop
        rm -r "$PWD"
        """;

    /// <summary>A server process that is suspended accepts connections, and never responds.</summary>
    private const string RemoteScript = """
        cd "$(mktemp -d)"
        address=$(cluster node inspect --format '{{.Status.Addr}}' self)
        fails() { local reason=$1; shift; ! "$@" 2>errors || exit 1; grep -e "$reason" errors; }
        for key in client host other; do ssh-keygen -q -t ed25519 -N '' -f $key; done
        mkdir -p /run/sshd
        /usr/sbin/sshd -D -f /dev/null -h "$PWD/host" -E "$PWD/log" -o "ListenAddress $address:2222" -o 'PidFile none' \
            -o "AuthorizedKeysFile $PWD/client.pub" -o 'StrictModes no' -o 'PasswordAuthentication no' \
            -o 'Subsystem sftp internal-sftp' &>/dev/null & server=$!
        trap 'kill -KILL $server' EXIT
        until ssh-keyscan -p 2222 "$address" >scan && [[ -s scan ]]; do sleep 0.2; done
        echo secret | cluster secret create password -; echo id:key | cluster secret create s3 -
        cluster secret create client client; cluster secret create host scan; cluster secret create other other.pub
        repository=("sftp://root@$address:2222/$PWD/repository" --secret password --ssh-key-secret client)

        echo hello >file; cluster volume load --node w1 site < <(tar -c file)
        fails 'Host key verification failed' cluster volume backup create --to "${repository[@]}" --host-key-secret other site

        # Both commands find no repository.
        cluster volume backup create --to "${repository[@]}" --host-key-secret host site & other=$!
        cluster volume backup create --to "${repository[@]}" --host-key-secret host --schedule '0 0 29 2 *' site
        wait $other
        [[ $(ls repository/keys | wc -l) == 1 ]]
        cluster volume backup create site
        [[ $(cluster volume backup ls -q site | wc -l) == 2 ]]
        cluster volume backup restore --node m1 site again
        [[ $(cluster volume save again | tar -xO ./file) == hello ]]

        kill -STOP $server
        fails 'timed out after 2 s' cluster volume backup create --to "s3:http://$address:2222/bucket" --secret password \
            --s3-secret s3 --timeout 2s site

        cluster service rm --wait backup-site; cluster secret rm password s3 client host other
        cluster volume rm again; cluster volume rm --node w1 site
        rm -r "$PWD"
        """;

    /// <summary>restic does not remove a lock that it has only just taken. A lock's name has 64 characters.</summary>
    private const string StoppedJobScript = """
        cd "$(mktemp -d)"
        mkdir repository; echo secret | cluster secret create password -
        repository=("$PWD/repository" --secret password)
        is_locked() { compgen -G "repository/locks/$(printf '?%.0s' {1..64})"; }
        echo hello >file; cluster volume load --node m1 notes < <(tar -c file)
        cluster volume backup create --to "${repository[@]}" notes

        cluster volume backup create --to "${repository[@]}" --schedule '*/3 * * * * *' notes
        (set +x; until is_locked; do sleep 0.01; done)
        cluster service rm --wait backup-notes
        ! is_locked || exit 1
        cluster volume backup create --to "${repository[@]}" --keep-last 1 notes
        [[ $(cluster volume backup ls --from "${repository[@]}" -q notes | wc -l) == 1 ]]

        # This image lacks most libraries of the engine. Its restic fails if the job has the daemon's socket.
        mkdir image; cp "$(command -v restic)" image/real
        printf '#!/bin/sh\n[ ! -e /run/cluster ] && exec /real "$@"\n' >image/restic; chmod +x image/restic
        printf 'FROM lab/web:1\nCOPY real /\nCOPY restic /bin/\n' >image/Dockerfile
        cluster image build -q -t own-restic image
        echo secret >password
        cluster volume backup restore --from "$PWD/repository" --password-file password --image own-restic notes again
        [[ $(cluster volume save again | tar -xO ./file) == hello ]]
        [[ $(cluster secret ls --format '{{.Name}}') == password ]]

        cluster secret rm password; cluster volume rm notes again; cluster image rm own-restic
        rm -r "$PWD"
        """;

    [Fact]
    public Task A_stopped_backup_leaves_no_lock_and_jobs_run_in_other_images() => RunAsync(StoppedJobScript);

    [Fact]
    public Task Restores_are_atomic_and_reach_the_service() => RunAsync(RestoreScript);

    [Fact]
    public Task Backups_use_SFTP_with_a_pinned_key_and_time_out() => RunAsync(RemoteScript);

    [Fact]
    public Task Snapshots_are_consistent_and_backups_follow_the_volume() => RunAsync(Script);

    private Task RunAsync(string script) => fixture.RunAsync(
        output, async (lab, ct) =>
            (await lab.ExecuteAsync("m1", ["bash", "-exc", script], ct)).OrThrow(), TimeSpan.FromMinutes(5));
}
