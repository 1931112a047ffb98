#!/usr/bin/env bash
# The default setup and a site on two new cloud machines that reach each other only through a VPN with
# Tailscale's addresses, MTU, routes and firewall rules. a has those rules in iptables, behind which Oracle's reject
# everything else. b has them in nftables, and is still updating its package lists. Needs CLUSTER_PROGRAMS.
# shellcheck disable=SC2034 # read by hosts.sh
more_packages="iptables libip4tc2 libip6tc2 libnetfilter-conntrack3 libnfnetlink0"
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "${0%/*}/hosts.sh"

# vpn NUMBER: prints the commands that put a machine on the VPN, at 100.64.0.NUMBER.
vpn() {
    cat <<TEXT
ip link add tailscale0 mtu 1280 type vxlan id 1 dstport 41641
for peer in 1 11 12; do [ \$peer = $1 ] || bridge fdb append 00:00:00:00:00:00 dev tailscale0 dst 192.168.50.\$peer; done
ip address add 100.64.0.$1/32 dev tailscale0
ip link set tailscale0 up
ip route add 100.64.0.0/24 dev tailscale0 table 52
ip rule add priority 5270 table 52
TEXT
}

# responses URL: the nodes whose tasks respond to 30 requests, with the client that they saw. None may fail.
responses() {
    local all='' response
    for _ in {1..30}; do
        response=$(curl --silent --show-error --fail --noproxy '*' --max-time 30 "$@") || return
        ((${#response} > 20000)) || return
        all+=${response%%$'\n'*}$'\n'
    done
    sort -u <<<"$all"
}

step "making the package and hosts"
make_package "$CLUSTER_PROGRAMS" "$work/package" >/dev/null
cp "$tests/../Network/Firewalls/rejecting.rules" "$work/shared"
make_host a 1
make_host b 2
nft -f - <<<'table bridge provider { chain through { type filter hook forward priority 0; meta l4proto tcp drop; }; }'
vpn 1 | sh -e
vpn 11 | on a 'sh -e'
vpn 12 | on b 'sh -e'
on a 'bash -e' <<'TEXT'
for name in ip{,6}tables{,-save,-restore}; do ln -sf xtables-nft-multi /usr/sbin/$name; done
install -D /srv/rejecting.rules /etc/iptables/rules.v4
iptables-restore </etc/iptables/rules.v4
iptables -N ts-input
iptables -A ts-input -i lo -s 100.64.0.11 -j ACCEPT
iptables -A ts-input ! -i tailscale0 -s 100.64.0.0/10 -j DROP
iptables -A ts-input -i tailscale0 -j ACCEPT
iptables -A ts-input -p udp --dport 41641 -j ACCEPT
iptables -I INPUT -j ts-input
iptables -N ts-forward
iptables -A ts-forward -i tailscale0 -j MARK --set-mark 0x40000/0xff0000
iptables -A ts-forward -m mark --mark 0x40000/0xff0000 -j ACCEPT
iptables -A ts-forward -o tailscale0 -s 100.64.0.0/10 -j DROP
iptables -A ts-forward -o tailscale0 -j ACCEPT
iptables -I FORWARD -j ts-forward
iptables -t nat -A POSTROUTING -m mark --mark 0x40000/0xff0000 -j MASQUERADE
echo 'deb [trusted=yes] copy:/nowhere ./' >/etc/apt/sources.list
TEXT
on b 'nft -f -' <<'TEXT'
table ip vpn {
    chain input {
        type filter hook input priority filter
        iifname lo ip saddr 100.64.0.12 accept
        iifname != "tailscale0*" ip saddr 100.64.0.0/10 drop
    }
    chain forward {
        type filter hook forward priority filter
        iifname "tailscale0*" meta mark set meta mark & 0xff00ffff ^ 0x40000 accept
        oifname "tailscale0*" ip saddr 100.64.0.0/10 drop
    }
    chain postrouting {
        type nat hook postrouting priority srcnat
        meta mark & 0xff0000 == 0x40000 masquerade
    }
}
TEXT
on b 'bash -e' <<'TEXT'
mkdir -p /opt/archive/tree/DEBIAN
cd /opt/archive
printf 'Package: restic\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: empty\n' >tree/DEBIAN/control
dpkg-deb --build tree restic.deb >/dev/null
printf 'Filename: ./restic.deb\nSize: %s\nSHA256: %.64s\n' "$(stat -c %s restic.deb)" "$(sha256sum restic.deb)" |
    cat tree/DEBIAN/control - >Packages
echo 'deb [trusted=yes] copy:/opt/archive ./' >/etc/apt/sources.list
hold='touch /srv/busy; while [ -e /srv/busy ]; do sleep 0.2; done'
setsid -f apt-get update -o "APT::Update::Pre-Invoke::=$hold" </dev/null >/dev/null 2>&1
TEXT
soon test -e "$work/shared/busy"

step "the setup"
cluster node init ssh://root@a ssh://root@b --package "$work/package" &> >(tee setup.log >&2) &
setup=$!
soon grep -qs "b: waiting up to 10 minutes for apt's lock /var/lib/apt/lists/lock" setup.log
rm "$work/shared/busy"
wait $setup
soon grep -q 'The cluster is ready.* is encrypted' setup.log
expect '100.64.0.11 100.64.0.12' cluster node ls --format '{{.Address}}'
grep -q "a: warning: 'apt-get update' failed" setup.log || fail "the failed update was not reported"
grep -q 'a: warning: recommended packages are missing.* restic' setup.log || fail "the lack of restic was not reported"
on b 'dpkg --status restic' | grep -q 'ok installed' || fail "b did not get the recommended restic"

step "a site"
mkdir -p image/{bin,www/cgi-bin}
cp /bin/busybox image/bin
for applet in sh httpd wget seq; do ln -s busybox "image/bin/$applet"; done
# shellcheck disable=SC2016 # expanded in the tasks
install /dev/stdin image/www/cgi-bin/index.cgi <<<$'#!/bin/sh\nprintf "\\r\\n%s %s\\n" "$NODE" "$REMOTE_ADDR"; seq 5000'
printf 'FROM scratch\nCOPY . /\nSTOPSIGNAL SIGKILL\nCMD ["httpd", "-f", "-p", "0.0.0.0:80", "-h", "/www"]\n' >image/Dockerfile
cluster image build --quiet --tag test/web:1 image
cluster network create app
# The hosts have 10.0.2.15/24.
cluster network inspect app | grep -qF 10.1.0.0/24 || fail "the network is not the first one clear of 10.0.0.0/16"
cluster service create --quiet --name web --replicas 2 --publish 8081:80 --route web.test,tls=off --network app \
    --env 'NODE={{.Node.Hostname}}' test/web:1
for node in 11 12; do
    soon prints 'a 100.64.0.1 b 100.64.0.1' responses "http://100.64.0.$node:8081/"
    expect 'a 192.168.50.1 b 192.168.50.1' responses "http://192.168.50.$node:8081/"
done
routed() { responses --header 'Host: web.test' http://192.168.50.11/ | cut -d ' ' -f 1 | uniq; }
soon prints 'a b' routed
# shellcheck disable=SC2016 # expanded in the task
between() { cluster task exec web.1 sh -c 'for _ in $(seq 30); do wget -q -O - http://web/; done' | grep -o '^[ab]' | sort -u; }
expect 'a b' between
for host in a b; do on $host 'cluster network verify'; done

step "a firewall that drops decrypted packets"
on a 'cluster firewall revoke >/dev/null'
refused "chain FORWARD drops forwarded*run 'sudo cluster firewall allow'*cannot exchange packets" cluster doctor --all
on a 'cluster firewall allow >/dev/null'
cluster doctor --all
step "done"
