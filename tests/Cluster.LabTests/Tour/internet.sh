# shellcheck shell=bash
# What the guide expects around its three machines, for the hosts of ../Ssh/hosts.sh. No command of the guide is changed.
# Instead, a DNS server resolves its names to these stand-ins, and the machines trust their certificate:
#
#   node1, node2, node3.example.org   hosts of hosts.sh, which has a stand-in for systemd
#   blog.example.org                  all three
#   backup.example.org                a fourth host, with OpenSSH's SFTP server
#   acme-v02.api.letsencrypt.org      Pebble, which validates the challenges
#   ntfy.sh                           ntfy
#   hc-ping.com                       internet.py
#   registry-1.docker.io              internet.py, with the lab's WordPress and MariaDB, which are built from Debian's packages
set -euo pipefail
tour=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)

# Downloads need this machine's network, which hosts.sh leaves.
if [[ -z ${work:-} ]]; then
    # shellcheck disable=SC2016 # expanded by the inner shell
    images=$(here=$(realpath "$tour/../../../deploy") program=${0##*/} bash -ec '
        for part in "$here"/lib/*.sh "$here"/lab.d/{images,library,wordpress}.sh; do . "$part"; done
        name_images wordpress
        make_images >&2
        echo "$out/wordpress/$image_key"')
    export images
fi
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "$tour/../Ssh/hosts.sh"

internet=192.168.50.1 ntfy_address=192.168.50.2
certificate=$work/shared/internet.pem certificate_key=$work/internet.key

# get CURL-ARGUMENT…: trusts the stand-ins.
get() { curl --silent --show-error --fail --noproxy '*' --max-time 60 --cacert "$certificate" "$@"; }

# add_record NAME ADDRESS…
add_record() {
    local addresses
    addresses=$(printf '"%s",' "${@:2}")
    get --data "{\"host\": \"$1\", \"addresses\": [${addresses%,}]}" "http://$internet:8055/add-a"
}

start_dns() {
    local name number
    # Empty values turn off its own answers to challenges, and to names without a record.
    pebble-challtestsrv -dns01=$internet:53 -management=$internet:8055 -defaultIPv4= -defaultIPv6= -http01= -https01= -tlsalpn01= \
        >"$work/dns.log" 2>&1 &
    soon add_record ntfy.sh $ntfy_address 2>/dev/null
    for name in registry-1.docker.io acme-v02.api.letsencrypt.org pebble.test hc-ping.com; do add_record $name $internet; done
    for number in 1 2 3; do add_record node$number.example.org 192.168.50.1$number; done
    add_record blog.example.org 192.168.50.1{1,2,3}
    add_record backup.example.org 192.168.50.14
}

start_servers() {
    local image
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 -subj /CN=internet -out "$certificate" -keyout "$certificate_key" \
        -addext subjectAltName=DNS:registry-1.docker.io,DNS:acme-v02.api.letsencrypt.org,DNS:pebble.test,DNS:hc-ping.com,DNS:ntfy.sh 2>/dev/null
    cat >"$work/pebble.json" <<TEXT
{"pebble": {"listenAddress": "$internet:14000", "managementListenAddress": "$internet:15000",
    "certificate": "$certificate", "privateKey": "$certificate_key", "httpPort": 80, "tlsPort": 443}}
TEXT
    PEBBLE_VA_NOSLEEP=1 pebble -strict -config "$work/pebble.json" -dnsserver $internet:53 >"$work/pebble.log" 2>&1 &

    ip address add $ntfy_address/24 dev lan
    "$CLUSTER_TEST_NTFY" serve --listen-http= --listen-https=$ntfy_address:443 --web-root=disable \
        --cert-file="$certificate" --key-file="$certificate_key" >"$work/ntfy.log" 2>&1 &

    for image in wordpress mariadb; do
        mkdir -p "$work/images/$image"
        tar -xf "$images/$image.tar" -C "$work/images/$image"
    done
    /usr/bin/python3 "$tour/internet.py" $internet "$certificate" "$certificate_key" "$work/images" https://pebble.test:14000/dir \
        >"$work/internet.log" 2>&1 &

    soon get --output /dev/null https://acme-v02.api.letsencrypt.org/directory 2>/dev/null
    soon get --output /dev/null https://ntfy.sh/v1/health 2>/dev/null
    soon get --output "$work/pebble-root.pem" https://pebble.test:15000/roots/0
}

# The reader's computer is this script. Its changes to /etc stay in its namespace.
prepare_computer() {
    mkdir "$work"/etc{,-overlay} "$work/home/.ssh"
    mount -t overlay -o "lowerdir=/etc,upperdir=$work/etc,workdir=$work/etc-overlay" overlay /etc
    rm -f /etc/resolv.conf
    echo "nameserver $internet" >/etc/resolv.conf
    ln -sf "$work/shared/ssh_config" /etc/ssh/ssh_config
    export HOME=$work/home
    make_package "$CLUSTER_PROGRAMS" "$HOME" >/dev/null
}

# make_machine NAME NUMBER
make_machine() {
    make_disk_host "$@"
    on "$1" 'bash -e' <<TEXT
rm -rf /etc/resolv.conf /etc/ssl/certs
echo 'nameserver $internet' >/etc/resolv.conf
install -D -m 644 /srv/internet.pem /etc/ssl/certs/ca-certificates.crt
TEXT
}

make_backup_server() {
    make_host backup 4
    on backup 'bash -e' <<'TEXT'
useradd --create-home --password '*' restic
sed -i 's|^AuthorizedKeysFile .*|& .ssh/authorized_keys\nSubsystem sftp internal-sftp|' /etc/ssh/sshd_config
kill -HUP "$(</run/sshd.pid)"
TEXT
    soon sftp -q -b /dev/null restic@backup.example.org
}

step "starting the servers and the machines"
prepare_computer
start_dns
start_servers
for number in 1 2 3; do make_machine node$number $number; done
make_backup_server
