namespace Cluster.Model.Volumes;

/// <summary>
/// The shell scripts of the jobs that run restic. They run in dash and in BusyBox, with restic 0.14 or later, and use
/// no other programs than <c>cat</c>, <c>sleep</c> and <c>flock</c>. The image of a node of the previous version has
/// only <c>cat</c>, so there they neither time out nor wait for locks.
/// </summary>
public static class BackupScripts
{
    /// <summary>Where a job sees the files of its volume.</summary>
    public const string Data = "/data";

    /// <summary>Where a job sees a repository that is a directory or an NFS share.</summary>
    public const string Repository = "/repository";

    /// <summary>A directory in which <see cref="LeaseFile"/> exists while the node keeps a restore's files.</summary>
    public const string LeaseDirectory = "/run/restore";

    public const string LeaseFile = "lease";

    public const string PasswordFile = "restic-password";
    public const string S3KeyFile = "s3-key";
    public const string SshKeyFile = "ssh-key";
    public const string HostKeyFile = "ssh-host-key";

    /// <summary>The file in the temporary directory to which ssh logs.</summary>
    public const string SshErrorsFile = "ssh-errors";

    /// <summary>The name under which ssh looks up the pinned keys of the server.</summary>
    public const string HostKeyAlias = "repository";

    /// <summary>The seconds after which a job fails. 0 means no limit.</summary>
    public const string TimeoutVariable = "BACKUP_TIMEOUT";

    public const string SeriesVariable = "BACKUP_SERIES";

    /// <summary>Further tags of a backup, separated by commas.</summary>
    public const string TagsVariable = "BACKUP_TAGS";

    /// <summary>If set, a job creates no repository, and ends with <see cref="NoRepositoryCode"/> instead.</summary>
    public const string MustExistVariable = "BACKUP_MUST_EXIST";

    public const string NoRepositoryCode = "10";

    /// <summary>The ssh command line for an SFTP repository.</summary>
    public const string SftpVariable = "BACKUP_SFTP";

    /// <summary>Begins a line on standard error that a waiting user should see.</summary>
    public const string NotePrefix = "note: ";

    /// <summary>Begins a line on standard error with the number of bytes that a restore has written.</summary>
    public const string ProgressPrefix = "progress: ";

    /// <summary>
    /// The beginning of every script. It reads the credentials, starts the clock, and defines these functions:
    /// <list type="bullet">
    /// <item><c>run ARGUMENTS</c> runs restic, or fails the job. In a pipe or a subshell it cannot be interrupted.</item>
    /// <item><c>run_locking ARGUMENTS</c> also removes stale locks, and waits for those of other jobs.</item>
    /// <item><c>open_repository</c> fails unless the repository responds within a minute and the password fits.</item>
    /// <item><c>create_repository</c> does the same, but creates a repository where there is none.</item>
    /// <item><c>confirm_creation</c> fails if another job has created the same repository at the same time.</item>
    /// <item><c>expire ARGUMENTS</c> runs <c>restic forget --prune</c>, unless the repository stays locked.</item>
    /// <item><c>note TEXT</c> and <c>fail TEXT</c>.</item>
    /// </list>
    /// </summary>
    public const string Prelude = $$"""
        tmp=${TMPDIR:-/tmp} running= locking= watcher= created=
        note() { echo "{{NotePrefix}}$*" >&2; }
        fail() { echo "$*" >&2; exit 1; }
        said() { case $(cat "$tmp/errors") in *"$1"*) return 0; esac; return 1; }
        give_up() {
            cat "$tmp/errors" >&2
            if [ -s "$tmp/{{SshErrorsFile}}" ]; then
                while read -r line; do last=$line; done <"$tmp/{{SshErrorsFile}}"
                echo "$last" >&2
            fi
            exit 1
        }

        # Afterwards, $! is restic's process.
        start() {
            running=yes
            restic ${{{SftpVariable}}:+-o "sftp.command=${{SftpVariable}}"} "$@" 2>"$tmp/errors" &
            echo $! >"$tmp/pid"
        }
        attempt() {
            start "$@"
            wait $! && status=0 || status=$?
            running=
            return "$status"
        }
        run() { attempt "$@" || give_up; }

        # The first argument is the number of retries, or -1. Returns 1 if the repository stays locked.
        attempt_locking() {
            retries=$1 tries=0 locking=yes; shift
            until attempt "$@"; do
                said 'already locked' || give_up
                [ "$tries" != "$retries" ] || { locking=; return 1; }
                [ "$tries" != 1 ] || note 'waiting for another job that has locked the repository'
                [ "$tries" = 0 ] || sleep $((2 + $(cat "$tmp/pid") % 5)) || return 1
                run unlock --quiet
                tries=$((tries + 1))
            done
            locking=
        }
        run_locking() { attempt_locking -1 "$@" || give_up; }
        expire() {
            attempt_locking 50 forget --quiet --prune "$@" ||
                note 'the repository is still locked, so a later run deletes the old backups'
        }

        has_repository() {
            if attempt cat config --no-lock >/dev/null; then return 0; fi
            ! said 'wrong password' || fail 'wrong password: the secret does not open this repository'
            return 1
        }
        open_repository() {
            : >"$tmp/opening"
            has_repository || give_up
            : >"$tmp/opened"
        }
        create_repository() {
            : >"$tmp/opening"
            [ "$RESTIC_REPOSITORY" != {{Repository}} ] || [ -w {{Repository}} ] || fail 'the repository is read-only'
            has_repository || initialize
            : >"$tmp/opened"
        }

        # Two runs of 'restic init' at once leave two keys, and only one of them fits.
        initialize() {
            [ -z "${{MustExistVariable}}" ] || { cat "$tmp/errors" >&2; exit {{NoRepositoryCode}}; }
            if [ "$RESTIC_REPOSITORY" = {{Repository}} ]; then
                exec 9>>{{Repository}}/cluster-lock
                ! command -v flock >/dev/null || flock 9 ||
                    fail 'the directory cannot be locked to create a repository: run "restic init" there first'
            fi
            if ! has_repository; then
                run init --quiet >/dev/null
                created=yes
            fi
            exec 9>&-
        }
        confirm_creation() {
            [ -n "$created" ] || return 0
            run list keys --no-lock --quiet >"$tmp/keys"
            set -- $(cat "$tmp/keys")
            [ $# -le 1 ] || fail 'two jobs have created this repository at once and damaged it: use an empty location'
        }

        # Waits for restic, and kills it after the given number of seconds.
        wait_at_most() {
            child=$!
            (sleep "$1" && kill -KILL "$child") >/dev/null 2>&1 &
            wait "$child" || true
            kill -KILL $! 2>/dev/null || true
        }

        # restic leaves its lock behind if it is killed, or interrupted just after it has taken it. Under the same host
        # name, it recognizes such a lock at once. Other jobs have other names, and would wait for 30 minutes.
        clean_up() {
            trap '' TERM INT
            kill -KILL "$watcher" || true
            [ -n "$locking" ] || return 0
            start unlock --quiet >/dev/null
            wait_at_most 20
        }
        stop() {
            trap '' TERM INT
            if [ -n "$running" ] && kill -INT $! 2>/dev/null; then
                wait_at_most 5
                cat "$tmp/errors" >&2
            fi
            fail "$(cat "$tmp/reason" 2>/dev/null || echo interrupted)"
        }
        abort() { echo "$*" >"$tmp/reason"; kill -TERM $$; exit; }
        supervise() {
            seconds=0 opening=0
            while sleep 1 2>/dev/null; do
                seconds=$((seconds + 1))
                if [ -e "$tmp/opening" ] && [ ! -e "$tmp/opened" ]; then opening=$((opening + 1)); fi
                [ "$opening" -lt 60 ] || abort 'timed out: the repository has not responded for 60 s'
                [ "$seconds" != "${{TimeoutVariable}}" ] || abort "timed out after $seconds s (--timeout)"
                [ -d {{LeaseDirectory}} ] || continue
                [ -e {{LeaseDirectory}}/{{LeaseFile}} ] || abort 'the restore was cancelled'
                cat "/proc/$(cat "$tmp/pid")/io" 2>/dev/null | while read -r name bytes; do
                    [ "$name" != wchar: ] || echo "{{ProgressPrefix}}$bytes" >&2
                done
            done
        }

        # Without a key, restic would ask the metadata service of the machine's cloud for one.
        case $RESTIC_REPOSITORY in s3:*)
            IFS=: read -r id key </run/secrets/{{S3KeyFile}} || true
            if [ -z "$id" ] || [ -z "$key" ]; then fail 'the S3 secret is not ACCESS_KEY:SECRET_KEY'; fi
            export AWS_ACCESS_KEY_ID="$id" AWS_SECRET_ACCESS_KEY="$key"
        esac

        # ssh rejects a key that others can read, or that lacks the last newline.
        if [ -n "${{SftpVariable}}" ]; then
            (umask 077; { cat /run/secrets/{{SshKeyFile}}; echo; } >"$tmp/key")
            { cat /run/secrets/{{HostKeyFile}}; echo; } | while read -r first second third rest; do
                case $second in ssh-* | ecdsa-*) first=$second second=$third; esac
                case $first in ssh-* | ecdsa-*) echo "{{HostKeyAlias}} $first $second"; esac
            done >"$tmp/known_hosts"
            [ -s "$tmp/known_hosts" ] || fail 'the host key secret has no public key: use the output of ssh-keyscan'
            command -v ssh >/dev/null || fail 'SFTP needs ssh on the node (Debian: apt-get install openssh-client)'
        fi

        # A subshell loses a TERM that arrives before it has reset its traps.
        trap stop TERM INT
        trap 'clean_up 2>/dev/null' EXIT
        supervise >/dev/null &
        watcher=$!

        """;

    /// <summary>
    /// Takes the volume's name, and the options of <c>restic forget</c>. <c>--force</c> reads all files, because a
    /// file can change while its size and modification time stay, and a snapshot has no other metadata to compare.
    /// </summary>
    public const string Backup = $$"""
        volume=$1; shift
        series={{BackupTags.Series}}${{SeriesVariable}}
        tags=$series${{{TagsVariable}}:+,${{TagsVariable}}} own=
        for tag in $(cat "{{BackupTags.Directory}}/$volume" 2>/dev/null); do
            tags=$tags,$tag
            case $tag in {{BackupTags.VolumeId}}*) own=$tag; esac
        done
        create_repository
        run_locking backup --force --host "$volume" --tag "$tags" {{Data}}
        confirm_creation
        [ $# != 0 ] || exit 0
        if [ -z "$own" ]; then
            note 'no backup is deleted until this node is upgraded: it cannot tell which backups belong to the volume'
            exit 0
        fi
        expire --host "$volume" --tag "$own,$series" "$@"
        """;

    /// <summary>Taking a lock proves that the repository is writable.</summary>
    public const string Check = """
        create_repository
        attempt_locking 0 cat config >/dev/null || true
        confirm_creation
        """;

    /// <summary>Takes the filters of <c>restic snapshots</c>.</summary>
    public const string List = """
        open_repository
        run snapshots --json --no-lock "$@"
        """;

    /// <summary>Takes the id of a backup.</summary>
    public const string Restore = """
        case $(restic restore --help) in *--sparse*) sparse=--sparse ;; *) sparse= ;; esac
        run restore --no-lock $sparse --target / -- "$1"
        """;
}
