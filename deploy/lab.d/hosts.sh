# shellcheck shell=bash
# Programs on hosts: running a command there, starting and killing clusterd, finding every process of a host.

# on_node COMMAND…: in the current node's network and under its name, with the programs of the lab. Not 'ip netns exec', which mounts
# a new /sys and so hides the cgroup mounts that containers need.
on_node() { "${node_command[@]}" "$@"; }

# on_each_node FUNCTION…: runs it for every host, all at once, since most of the time goes into waiting.
on_each_node() {
    local name pid running=()
    for name in $(lab_nodes); do
        (set_node "$name" && set_environment && "$@") &
        running+=($!)
    done
    for pid in "${running[@]}"; do wait "$pid" || exit 1; done
}

# The file that names the directory of the current node's programs: the lab's, but for a node with others.
programs_file() { if [[ -e $lab_state/programs.${node:-} ]]; then echo "$lab_state/programs.$node"; else echo "$lab_state/programs"; fi; }

# Sets $with_programs to what a command line begins with that finds the current node's programs, or the lab's, in $program_path.
find_programs() {
    local directory="" runtime=""
    read -r directory 2>/dev/null <"$(programs_file)" || true
    # Of managed programs; native ones need none.
    read -r runtime 2>/dev/null <"$directory/dotnet-root" || true
    # $lab_state/bin is for programs that only this lab is to find, such as credential helpers.
    program_path=$directory:$lab_state/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
    with_programs=(env "PATH=$program_path")
    # Profiles, a second compilation of what runs seldom, and the guard against writable code cost more processor time than they are worth in a lab.
    [[ -z $runtime ]] || with_programs+=("DOTNET_ROOT=$runtime" DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x400 DOTNET_EnableWriteXorExecute=0)
}

# Sets $node_command to what a command line on the current node begins with.
set_environment() {
    find_programs
    node_command=("${reach[@]}" nsenter --net="/run/netns/$netns" --uts="$node_uts" -- "${with_programs[@]}"
        "CLUSTER_SOCKET=$node_socket" "CONTAINERD_ADDRESS=$containerd_socket" "CONTAINERD_NAMESPACE=$container_namespace"
        "DOCKER_HOST=unix://$node_run/docker.sock")
}

# The current node's clusterd, or nothing.
clusterd_pid() { recorded_process "$node_pid_file"; }

# The process that $record_process wrote to the file, when it still runs. With it stands its start time, because process ids come round again.
recorded_process() {
    local pid started
    read -r pid started 2>/dev/null <"$1" || return 1
    ! have_ended "$pid $started" || return 1
    echo "$pid"
}

# A socket file alone proves nothing: it outlives a killed daemon.
clusterd_listens() {
    local pid
    pid=$(clusterd_pid) && grep -qs " 00010000 .* $node_socket\$" "/proc/$pid/net/unix"
}

clusterd_listens_or_died() { clusterd_listens || ! clusterd_pid >/dev/null; }

# Run by the shell that becomes the process; written aside and renamed, so that a reader sees all or nothing.
# shellcheck disable=SC2016 # expanded by that shell
record_process='echo "$$ $(sed "s/.*) //" /proc/$$/stat | cut -d" " -f20)" >"$1.new"; mv "$1.new" "$1"; shift'

# Run in a new mount namespace with LAB SOURCE TARGET COMMAND…. Its copies of other labs' mounts would keep those busy.
# shellcheck disable=SC2016 # expanded by that shell
mount_own_directory='findmnt -rno TARGET | grep -E "^/(run/netns|run/cluster-lab|var/lib/cluster-lab)/" | grep -v "/$1[-/]" | sort -r |
    xargs -r umount --lazy 2>/dev/null; mkdir -p "$2" && mount --bind "$2" "$3" && shift 3 && exec "$@"'

# Sets $apart to the start of the daemon's command line. It must share its mounts with a containerd or shim that still runs.
choose_mount_namespace() {
    local pid
    for pid in $(node_processes); do
        if grep -qs '^containerd' "/proc/$pid/comm"; then
            apart=(nsenter --mount="/proc/$pid/ns/mnt" --)
            return
        fi
    done
    apart=(unshare --mount --propagation private sh -c "$mount_own_directory" - "$lab" "$lab_state/$node.own" "$(<"$lab_state/own-dir")")
}

# Starts the current node's clusterd in a session of its own and waits until it answers.
start_clusterd() {
    # One that is there may be about to end: killed a moment ago, and not out of memory yet.
    ! clusterd_pid >/dev/null || wait_until 60 clusterd_listens_or_died ||
        die "clusterd on $node did not open its socket within 60 seconds: see '$lab_command logs $node'"
    if ! clusterd_pid >/dev/null; then
        mkdir -p "$node_state" "$node_run"
        rm -f "$node_pid_file"
        local allowed="" election="" fast_path="" webhooks="" apart=()
        [[ ! -e $lab_state/allowed ]] || allowed=$(<"$lab_state/allowed")
        [[ ! -e $lab_state/election ]] || election=$(<"$lab_state/election")
        [[ ! -e $lab_state/fast-path ]] || fast_path=yes
        [[ ! -e $lab_state/git-webhooks ]] || webhooks=0.0.0.0:2380
        [[ ! -e $lab_state/own-dir ]] || choose_mount_namespace
        # shellcheck disable=SC2016 # expanded by the inner shell
        with_standard_files on_node setsid -f bash -c "$record_process"'; exec "$@"' - "$node_pid_file" "${apart[@]}" \
            clusterd --state-dir "$node_state" --run-dir "$node_run" --container-namespace "$container_namespace" --metrics-addr 0.0.0.0:2378 \
            ${allowed:+--allow "$allowed"} ${election:+--election-timeout "$election"} ${fast_path:+--fast-path} \
            ${webhooks:+--git-webhook-addr "$webhooks"} \
            --docker-socket "$node_run/docker.sock" --docker-addr 0.0.0.0:2376 --dashboard-addr 0.0.0.0:2379 \
            </dev/null >>"$node_log" 2>&1
        wait_until 60 test -s "$node_pid_file" || die "clusterd on $node did not start: see '$lab_command logs $node'"
        cat "$(programs_file)" >"$lab_run/$node.programs"
    fi
    wait_until 60 clusterd_listens_or_died ||
        die "clusterd on $node did not open its socket within 60 seconds: see '$lab_command logs $node'"
    clusterd_listens || { [[ ! -f $node_log ]] || tail -n 20 "$node_log" >&2; die "clusterd on $node ended: see '$lab_command logs $node'"; }
}

# Ends the current node's clusterd as an upgrade does: containers keep running.
stop_clusterd() {
    local pid
    pid=$(clusterd_pid) || return 0
    end_processes TERM 30 "$pid" || kill_processes "clusterd on $node" "$pid"
}

# One of an older build is replaced; its containers stay.
renew_clusterd() {
    cmp -s "$(programs_file)" "$lab_run/$node.programs" || stop_clusterd
    start_clusterd
}

kill_clusterd() {
    local pid
    pid=$(clusterd_pid) || die "clusterd on $node is not running: start it with '$lab_command start $node'"
    kill_processes "clusterd on $node" "$pid"
    rm -f "$node_pid_file"
}

# For 'status': clusterd, and how many processes there are.
describe_processes() {
    local pid daemon=down
    if pid=$(clusterd_pid); then daemon="up ($pid)"; fi
    echo "$daemon,$(node_processes | wc -l)"
}

# Every process of the current node: all that lives in its network or under its name, all that it started (containers have namespaces
# of their own), and all in the control groups of its containers (whose parent may have died).
node_processes() {
    {
        ! network_exists "$netns" || ip netns pids "$netns"
        find /proc/[0-9]*/ns/uts -maxdepth 0 -lname "$(uts_identity)" -printf '%h\n' 2>/dev/null | tr -dc '0-9\n' || true
        grep -lE ":(/[^:]*)?/$container_namespace(/|$)" /proc/[0-9]*/cgroup 2>/dev/null | tr -dc '0-9\n' || true
    } | with_descendants
}

# The identity of the current node's pinned UTS namespace as /proc shows it.
uts_identity() {
    local inode
    if mountpoint -q "$node_uts"; then inode=$(stat -c %i "$node_uts"); fi
    echo "uts:\\[${inode:-none}\\]"
}

# Kills until nothing is left, since a shim may start something between the look and the kill.
kill_node_processes() {
    local pids round frozen killed=""
    for round in {1..600}; do
        pids=$(node_processes)
        # An exiting process leaves its namespaces, and so this list, before it has closed its files.
        if [[ -z $pids ]] && have_ended "$killed"; then return 0; fi
        # shellcheck disable=SC2086 # a list
        killed=$({ echo "$killed"; living_processes $pids; } | sort -u)
        # shellcheck disable=SC2086 # a list
        kill -KILL $pids 2>/dev/null || true
        # With cgroups of version 1, a process that a snapshot has frozen dies only when it is thawed.
        for frozen in "/sys/fs/cgroup/freezer/cluster/$container_namespace"/*/freezer.state; do
            { echo THAWED >"$frozen"; } 2>/dev/null || true
        done
        sleep 0.1
    done
    pids=$(awk 'NF { print $1 }' <<<"$killed")
    die "processes of $node are still there a minute after SIGKILL: 'ps -fp ${pids//$'\n'/,}' lists them"
}

lab_kill() {
    local all=
    (($# == 1)) || { (($# == 2)) && [[ $2 == --all ]] && all=1; } || bad_usage "usage: kill NODE [--all]"
    set_node "$1"
    if [[ -n $all ]]; then end_host; else there kill_clusterd; fi
}

lab_start() {
    (($# == 1)) || bad_usage "usage: start NODE"
    set_node "$1"
    set_environment
    make_switch
    make_host
    there start_clusterd
}

lab_reboot() {
    (($# == 1)) || bad_usage "usage: reboot NODE"
    set_node "$1"
    end_host
    forget_host
    lab_start "$1"
}

lab_upgrade() {
    (($# == 2)) || bad_usage "usage: upgrade NODE DIR"
    set_node "$1"
    [[ -x $2/clusterd && -x $2/cluster ]] || die "the directory '$2' does not contain the binaries clusterd and cluster"
    realpath "$2" >"$lab_state/programs.$node"
    set_environment
    there stop_clusterd
    there start_clusterd
}

lab_exec() {
    (($# >= 2)) || bad_usage "usage: exec NODE COMMAND…"
    enter_node "$1"
    shift
    exec "${enter[@]}" "${with_browser[@]}" "$@"
}

# For programs that run many commands on a host.
lab_entrance() {
    (($# == 1)) || bad_usage "usage: entrance NODE"
    enter_node "$1"
    printf '%s\n' "${enter[@]}"
}

lab_shell() {
    (($# == 1)) || bad_usage "usage: shell NODE"
    enter_node "$1"
    exec "${enter[@]}" "${with_browser[@]}" bash
}

# Sets $enter to what a command line on a host, or on the network beside the hosts, begins with; and $with_browser to what comes next where dashboards
# are to open on this machine, too.
enter_node() {
    if [[ $1 == lan ]]; then
        require_lab
        network_exists "$switch" ||
            die "the lab's network no longer exists (a restart of this machine removes it): '$lab_command up' creates it again"
        find_programs
        enter=(nsenter --net="/run/netns/$switch" -- "${with_programs[@]}")
    else
        set_node "$1"
        set_environment
        host_is_up || die "$node is $(host_is_down)"
        enter=("${node_command[@]}")
    fi
    with_browser=(env "PATH=$here/lab.d/host:$program_path" "LAB_MACHINE=$lab_run/machine")
    # A virtual machine has no way out of its network.
    [[ $1 == lan || $(lab_form) == namespaces ]] || with_browser=()
}

lab_logs() {
    (($# >= 1)) || bad_usage "usage: logs NODE [OPTION OF TAIL…]"
    set_node "$1"
    shift
    [[ -f $node_log ]] || die "$node has no log yet, because its clusterd has never started"
    exec tail "${@:--n200}" "$node_log"
}

# The current node's directory in each hierarchy. A search through all would fail when another host removes a control group meanwhile.
node_cgroups() {
    local directory
    for directory in /sys/fs/cgroup{,/*}{,/cluster}/"$container_namespace"; do [[ ! -d $directory ]] || realpath "$directory"; done | sort -u
}
