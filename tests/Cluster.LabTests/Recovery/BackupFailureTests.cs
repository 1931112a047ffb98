using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>
/// Scheduled backups and their restore on a single machine, over SFTP, with a wrong password, full disks and Ctrl-C.
/// Needs restic and sshd.
/// </summary>
[Trait("Suite", "data")]
public sealed class BackupFailureTests(ITestOutputHelper output)
{
    private const string Functions = """
        repository=sftp://root@10.99.0.11:2222/$PWD/target/repository
        keys=(--ssh-key-file client --host-key-file host.pub)
        restore=(cluster backup restore --from "$repository" "${keys[@]}" --advertise-addr 10.99.0.11)
        fails() { local reason=$1; shift; ! "$@" >said 2>&1 || exit 1; cat said; grep -qe "$reason" said; }
        path() { cluster volume inspect --format '{{.Mountpoint}}' "$1"; }
        statuses() {
            cluster backup ls --from "$repository" "${keys[@]}" --password-file password --format '{{.Status}}' | xargs
        }
        interrupt_at() {
            : >said
            env --default-signal=INT "${restore[@]}" --password-file password >said 2>&1 &
            { set +x; } 2>/dev/null
            until grep -q "^$1" said; do kill -0 $! || { cat said; exit 1; }; sleep 0.05; done
            set -x
            kill -INT $! || true
            if wait $!; then exit 1; fi
            cat said
            grep -q 'the same command resumes' said
        }

        """;

    /// <summary>The server listens only in the lab's own network, and ends with the lab.</summary>
    private const string BackUp = """
        for key in client host; do ssh-keygen -q -t ed25519 -N '' -f $key; done
        mkdir -p /run/sshd target
        mount -t tmpfs -o size=64m tmpfs target
        /usr/sbin/sshd -f /dev/null -h "$PWD/host" -E "$PWD/log" -o 'ListenAddress 10.99.0.11:2222' -o 'PidFile none' \
            -o "AuthorizedKeysFile $PWD/client.pub" -o 'StrictModes no' -o 'PasswordAuthentication no' \
            -o 'Subsystem sftp internal-sftp'
        echo right >password; echo wrong >wrong
        cluster image ls --format '{{.Repository}}:{{.Tag}}' | grep nginx | xargs cluster image rm
        fails 'does not exist on m1' cluster backup schedule --to "$PWD/absent" --password-file password
        cluster backup schedule --to "$repository" "${keys[@]}" --password-file password \
            --keep-last 1 --schedule '0 0 29 2 *'
        fails 'wrong password' cluster backup schedule --password-file wrong
        [[ $(cluster secret ls -q | wc -l) == 3 ]]
        cluster secret create own password
        cluster backup schedule --secret own

        # These come after the schedule. The global service has no claim, and marks an empty volume.
        cluster service create -q --name db --constraint node.hostname==m1 --mount source=rows,target=/data lab/web:1
        cluster service create -q --name agent --mode global --mount source=notes,target=/data \
            --entrypoint sh lab/web:1 \
            -c 'trap exit TERM; [ -e /data/note ] || echo $RANDOM$RANDOM >/data/note; sleep 1d & wait'
        cluster service create -q --name stopped --replicas 0 --mount source=archive,target=/data lab/web:1
        cluster service create -q --name picky --constraint node.hostname!=new lab/web:1
        mkdir bound shop.sock; echo saved | tee bound/file shop.sock/file >single
        cluster service create -q --name shop --mount "type=bind,source=$PWD/shop.sock,target=/data" lab/web:1
        cluster service create -q --name bound --mount "type=bind,source=$PWD/bound,target=/data" \
            --mount "type=bind,source=$PWD/single,target=/single" lab/web:1

        # A named volume takes over the data of an anonymous one.
        cluster service create -q --name forgot --mount target=/data --mount type=tmpfs,target=/data/tmp lab/web:1 2>&1 | tee said
        grep -q '/data of service forgot is an anonymous volume' said
        cluster exec forgot sh -c 'echo earlier >/data/file'
        earlier=$(cluster volume ls | awk '/ forgot/ { print $1 }')
        fails 'anonymous and in use' cluster volume save -o earlier.tar "$earlier"
        cluster service update -q --force forgot
        cluster volume cp "$earlier:/file" rescued; grep -x earlier rescued
        [[ $(cluster volume save "$earlier" | tar -xO ./file) == earlier ]]
        fails 'belongs to a task' cluster run --rm -v "$earlier:/old" --entrypoint true lab/web:1
        cluster exec forgot sh -c 'echo precious >/data/file'
        cluster service scale forgot=0
        cluster backup run | grep 'Left out.*/data of service forgot'
        cluster service update -q --replicas 1 --mount-add source=taken,target=/data forgot
        [[ $(cluster exec forgot cat /data/file) == precious ]]
        cluster service rm --wait forgot
        cluster volume rm taken
        cluster service create -q --name forgot --mount target=/data --mount type=tmpfs,target=/data/tmp lab/web:1
        cluster exec forgot sh -c 'echo precious >/data/file'
        cluster service update -q --mount-add source=taken,target=/data forgot
        [[ $(cluster exec forgot cat /data/file) == precious ]]
        cluster service rm --wait forgot
        cluster volume rm taken

        cluster volume create archive
        echo old >"$(path archive)/file"
        cp "$(path notes)/note" note
        mv bound moved
        fails 'bind mount .*/bound of m1' cluster backup run
        [[ ! -e bound ]]
        mkdir bound
        fails 'still writes to what was at .*/bound when' cluster backup run
        rmdir bound
        mv moved bound

        # The source is inside another bind mount, but its files are not.
        mkdir disk; ln -s "$PWD/disk" bound/linked
        cluster service create -q --name linked --mount "type=bind,source=$PWD/bound/linked,target=/data" lab/web:1
        fails 'bound/linked leads through a link to .*/disk' cluster backup run
        rm bound/linked; mkdir bound/linked
        fails 'still writes to what was at .*/bound/linked' cluster backup run
        cluster service update -q --force linked
        cluster backup run
        cluster service rm --wait linked
        head -c 4M /dev/urandom | tee rows >"$(path rows)/file"
        cluster backup run
        [[ $(cluster backup ls --from "$repository" "${keys[@]}" --secret own --format '{{.Status}}') == complete ]]
        [[ $(statuses) == complete && $(cluster volume backup ls -q rows | wc -l) == 1 ]]
        cluster service scale bound=0
        rm -r bound
        cluster volume backup restore --node m1 "$PWD/bound"
        cluster service scale bound=1
        [[ $(cluster exec bound cat /data/file) == saved ]]

        head -c 4M /dev/urandom | tee newer >"$(path rows)/file"
        mount -o remount,size=$(($(df --output=used target | tail -n 1) + 1024))k target
        fails 'volume rows of m1.*no space left' cluster backup run
        cluster backup status | grep 'Last run.*failed'
        [[ $(statuses) == 'complete failed' ]]
        """;

    private const string Restore = """
        restore+=(--name new)
        fails 'part of a cluster' "${restore[@]}" --password-file password
        cluster node leave --force
        cluster volume rm archive notes
        echo newer >bound/file; rm -r single shop.sock
        fails 'wrong password' "${restore[@]}" --password-file wrong
        fails 'runs without one: give --password-file' "${restore[@]}" --secret own
        "${restore[@]}" --password-file password --dry-run >said 2>&1
        grep -e "--constraint-rm 'node.hostname!=new' picky" said
        grep 'this machine has a volume rows' said
        [[ $(cluster version --format '{{.Server.State}}') == inactive ]]

        interrupt_at 'Cluster restored'
        interrupt_at 'Restoring volume'
        [[ $(cluster service ps --format '{{.CurrentState}}' agent db) != *Running* ]]
        fails 'backups wait until the restore' cluster backup run
        fails 'service picky' "${restore[@]}" --password-file password
        interrupt_at 'Starting the services'
        [[ $(statuses) == 'complete failed' ]]
        cluster service update -d --constraint-rm 'node.hostname!=new' picky
        "${restore[@]}" --password-file password --no-backups

        cluster exec db cat /data/file | cmp - rows
        cluster exec agent cat /data/note | cmp - note
        [[ $(cluster exec bound cat /data/file /single | xargs) == 'saved saved' ]]
        [[ $(cluster exec shop cat /data/file) == saved ]]
        grep -x newer bound?*/file
        [[ $(cat "$(path archive)/file") == old ]]
        kept=$(cluster volume snapshot ls --format '{{.Name}}' rows | sort | head -n 1)
        cluster volume cp --snapshot "$kept" rows:/file kept
        cmp kept newer
        """;

    /// <summary>The machine's volumes are on a disk that is too small, and then on one that has grown.</summary>
    private const string RestoreOnFullDisk = """
        volumes=$(dirname "$(path archive)")
        cluster node leave --force
        for volume in archive notes rows; do cluster volume rm $volume; done
        mount -t tmpfs -o size=2m,mode=700 tmpfs "$volumes"
        fails 'volume rows on .* was not restored.*\(space\|free\)' "${restore[@]}" --password-file password --no-backups
        [[ $(cluster volume ls -q) != *rows* ]]
        mount -o remount,size=16g "$volumes"
        "${restore[@]}" --password-file password --no-backups
        cluster exec db cat /data/file | cmp - rows
        """;

    [Fact]
    public async Task Failures_change_no_data_and_the_restore_resumes()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(20), TimeProvider.System);
        CancellationToken ct = limit.Token;
        Lab lab = DisposableLab.Create("drf", managers: 1, workers: 0);

        // The lab unmounts and deletes whatever is below its directory.
        string directory = Path.Combine(lab.StateDirectory, "backups");
        await lab.UseAsync(
            output,
            async () =>
            {
                Directory.CreateDirectory(directory);
                foreach (string script in (string[])[BackUp, Restore, RestoreOnFullDisk])
                {
                    await lab.TypeAsync(output, "m1", directory, Functions + script, ct);
                }
            },
            ct
        );
    }
}
