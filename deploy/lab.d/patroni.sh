# shellcheck shell=bash disable=SC2154 # images.sh and library.sh set the variables
# The images of deploy/stacks/postgres.yml. They have no entrypoint: all settings are in the stack file.

image_sets+=([patroni]="etcd patroni")
image_names+=([etcd]=lab/etcd:3 [patroni]=lab/patroni:3)
image_packages+=(
    [etcd]="etcd-server etcd-client busybox libc6"
    [patroni]="${image_packages[postgres]} ${image_packages[python]} patroni python3-cdiff python3-click python3-colorama
        python3-dateutil python3-dnspython python3-etcd python3-pkg-resources python3-prettytable python3-psutil python3-six
        python3-urllib3 python3-wcwidth python3-yaml libyaml-0-2"
)

etcd_files() {
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/bin/etcd
    install_program "$1" "$2" usr/bin/etcdctl
}

etcd_config() { printf '{"Env":["PATH=/usr/bin:/bin"],"Cmd":["etcd"],"ExposedPorts":{"2379/tcp":{},"2380/tcp":{}}}'; }

patroni_files() {
    local program
    postgres_files "$1" "$2"
    python_files "$1" "$2"
    for program in pg_basebackup pg_controldata pg_rewind pg_waldump; do
        install_program "$1" "$2" "usr/lib/postgresql/15/bin/$program"
    done
    install -m 755 -t "$2/usr/bin" "$1"/usr/bin/{patroni,patronictl}
    rm -r "$2/usr/bin/entrypoint" "$2/var/lib/postgresql/data"
    # All files of these images belong to root, and a new volume gets the mode of its mount point.
    chmod 1777 "$2/var/lib/postgresql"
}

patroni_config() {
    printf '{"Env":["PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin","LANG=C.UTF-8"],"Cmd":["patroni"],'
    printf '"ExposedPorts":{"5432/tcp":{},"8008/tcp":{}}}'
}
