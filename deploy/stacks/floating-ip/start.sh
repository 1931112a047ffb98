#!/bin/sh
# Writes this node's configuration from the variables of stack.yml, and runs keepalived.
set -eu
: "${FLOATING_IP:?}" "${HEALTH_PORT:?}" "${VRRP_ROUTER_ID:?}"

fail() {
    echo "$1" >&2
    exit 1
}

case $FLOATING_IP in
*[!0-9.]*) fail "FLOATING_IP must be an IPv4 address without a prefix length, not '$FLOATING_IP'" ;;
esac
{ [ "$HEALTH_PORT" -ge 1 ] && [ "$HEALTH_PORT" -le 65535 ]; } || fail "HEALTH_PORT must be a port number, not '$HEALTH_PORT'"
{ [ "$VRRP_ROUTER_ID" -ge 1 ] && [ "$VRRP_ROUTER_ID" -le 255 ]; } || fail "VRRP_ROUTER_ID must be from 1 to 255, not '$VRRP_ROUTER_ID'"

# Not 'ip route get', which names the loopback device if a killed keepalived has left the address behind.
interface=${VRRP_INTERFACE:-$(busybox ip -4 route list match "$FLOATING_IP" | awk '$1 != "default" && $2 == "dev" { print $3; exit }')}
[ -n "$interface" ] || fail "no interface of this node is in the subnet of $FLOATING_IP: set VRRP_INTERFACE or FLOATING_NODES"

# All nodes get the same list, which includes themselves.
source_address=
peers=
for peer in $(echo "${VRRP_PEERS:-}" | tr , ' '); do
    if busybox ip -4 address show dev "$interface" | grep -qF "inet $peer/"; then
        source_address=$peer
    else
        peers="$peers $peer"
    fi
done

# A node that is not listed would hear no other, and take the address too.
if [ -n "$peers" ] && [ -z "$source_address" ]; then
    fail "VRRP_PEERS has no address of this node's interface $interface: add it, or set FLOATING_NODES"
fi

unicast() {
    [ -n "$peers" ] || return 0
    echo "unicast_src_ip $source_address"
    echo "unicast_peer {"
    for peer in $peers; do echo "$peer"; done
    echo "}"
}

# A failed check only lowers the priority, so some node keeps the address even if the check fails on all.
# Healthy nodes have equal priorities, so the address does not move back.
cat >/run/keepalived.conf <<END
global_defs {
    vrrp_version 3
    vrrp_garp_master_refresh 30
    enable_script_security
    script_user nobody
}
vrrp_script health_port {
    script "/bin/busybox wget -q -Y off -O /dev/null http://127.0.0.1:$HEALTH_PORT/"
    interval 1
    timeout 1
    fall 2
    rise 2
    weight 50
}
vrrp_instance floating_ip {
    state BACKUP
    interface $interface
    virtual_router_id $VRRP_ROUTER_ID
    priority 100
    advert_int 0.5
    $(unicast)
    virtual_ipaddress {
        $FLOATING_IP/32
    }
    track_script {
        health_port
    }
}
END

# A restarted container still has the files of the killed process.
rm -f /run/keepalived.pid /run/vrrp.pid
exec keepalived --vrrp --dont-fork --log-console --no-syslog --use-file /run/keepalived.conf
