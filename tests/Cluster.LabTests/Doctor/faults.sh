# shellcheck shell=bash
# Breaks a lab host in ways that touch no other host. Sourced on that host, with $lab set to the lab's name.

: "${lab:?}"
lab_state=/var/lib/cluster-lab/$lab
state=$lab_state/$HOSTNAME
run=/run/cluster-lab/$lab/$HOSTNAME

# drop HOOK MATCH…: a firewall that drops these packets.
drop() {
    nft -f - <<<"table inet fault { chain fault { type filter hook $1 priority 0; ${*:2} drop; }; }"
}

drop_forwarded() {
    nft -f - <<<"table inet fault { chain fault { type filter hook forward priority 0; policy drop; }; }"
}

# drop_large_udp HOST BYTES: on the switch, for both directions of the host's cable.
drop_large_udp() {
    nft -f - <<TEXT
table bridge fault {
    chain fault {
        type filter hook forward priority 0
        iifname "$1" ip protocol udp ip length > $2 drop
        oifname "$1" ip protocol udp ip length > $2 drop
    }
}
TEXT
}

remove_firewall() { nft delete table inet fault; }

# Another program takes the table of the node's bridge for itself, until release_table.
own_table() {
    mkfifo "$run/owner"
    setsid -f nft -i <>"$run/owner" >/dev/null 2>&1
    echo "add table ip cluster_nat; delete table ip cluster_nat; add table ip cluster_nat { flags owner; }" >"$run/owner"
}

release_table() {
    echo quit >"$run/owner"
    rm "$run/owner"
}

# before PROGRAM SCRIPT: the script runs on this host whenever the program is started, until 'restore PROGRAM'.
before() {
    mkdir -p "$lab_state/bin"
    echo "$2" >"$lab_state/bin/$1.$HOSTNAME"
    [[ ! -e $lab_state/bin/$1 ]] || return 0
    local real
    real=$(command -v "$1")
    cat >"$lab_state/$1.new" <<TEXT
#!/bin/bash
[[ ! -e $lab_state/bin/$1.\$HOSTNAME ]] || . "$lab_state/bin/$1.\$HOSTNAME"
exec "$real" "\$@"
TEXT
    chmod +x "$lab_state/$1.new"
    mv "$lab_state/$1.new" "$lab_state/bin/$1"
}

restore() { rm "$lab_state/bin/$1.$HOSTNAME"; }

# start_daemon_with SCRIPT: from its next start on, this host's clusterd starts in that way. The script gets the program as $0.
start_daemon_with() {
    local real programs=$lab_state/wrapped.$HOSTNAME
    read -r real <"$lab_state/programs"
    mkdir -p "$programs"
    ln -sf "$real/cluster" "$programs/cluster"
    [[ ! -e $real/dotnet-root ]] || cp "$real/dotnet-root" "$programs"
    echo "$1" >"$programs/start"
    # shellcheck disable=SC2016 # expanded by that script
    printf '#!/bin/bash\nexec bash -c "$(<%q)" %q "$@"\n' "$programs/start" "$real/clusterd" >"$programs/clusterd"
    chmod +x "$programs/clusterd"
    echo "$programs" >"$lab_state/programs.$HOSTNAME"
}

start_daemon_normally() { rm "$lab_state/programs.$HOSTNAME"; }

# shift_clock OFFSET: in libfaketime's notation, such as +1h.
shift_clock() {
    local libraries=(/usr/lib/*/faketime/libfaketimeMT.so.1)
    test -e "${libraries[0]}"
    start_daemon_with "LD_PRELOAD=${libraries[0]} FAKETIME=$1 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 \
        NO_FAKE_STAT=1 exec \"\$0\" \"\$@\""
}

# start_daemon_after FUNCTION: runs a function of this file in a mount namespace of the daemon's own.
start_daemon_after() {
    start_daemon_with "exec unshare --mount bash -ec 'lab=$lab; . ${BASH_SOURCE[0]}; forget_other_labs; $1; exec \"\$0\" \"\$@\"' \"\$0\" \"\$@\""
}

# A copy of their mounts would keep their disks and networks alive.
forget_other_labs() {
    findmnt --raw --noheadings --output TARGET --types xfs,nsfs,overlay | grep -E '^/(run|tmp|var/tmp|var/lib/cluster-lab)/' |
        xargs -r umount --lazy 2>/dev/null || true
}

hide_memory_cgroup() {
    if [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then
        sed 's/ memory//' /sys/fs/cgroup/cgroup.controllers >"$run/controllers"
        mount --bind "$run/controllers" /sys/fs/cgroup/cgroup.controllers
    else
        umount --lazy /sys/fs/cgroup/memory
    fi
}

# From its next start on, the daemon finds every program except runc.
hide_runc() {
    mkdir "$run/path"
    ln -sf /usr/bin/* "$run/path"
    ln -sf /usr/sbin/* "$run/path"
    rm "$run/path/runc"
    start_daemon_with "PATH=$run/path exec \"\$0\" \"\$@\""
}

# Moves the state directory to a small file system. Nothing may run on the host.
use_small_disk() {
    mv "$state" "$state.old"
    mkdir "$state"
    mount -t tmpfs -o size=200m,nr_inodes=20000 none "$state"
    cp -a "$state.old/." "$state"
    rm -rf "$state.old"
}

fill_disk() { dd if=/dev/zero of="$state/filler" bs=1M 2>/dev/null || true; }

use_up_inodes() {
    mkdir "$state/filler"
    (cd "$state/filler" && seq 20000 | xargs touch 2>/dev/null) || true
}

free_disk() { rm -rf "${state:?}/filler"; }

# As after a disk error, files that are open stay open.
make_read_only() { mount --bind -o ro "$state" "$state"; }

make_writable() { umount --lazy "$state"; }
