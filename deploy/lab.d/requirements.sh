# shellcheck shell=bash
# The Debian packages that a lab needs on the machine that it runs on, and what one of virtual machines needs beside them.
lab_packages=(containerd runc pigz iproute2 nftables util-linux procps jq curl openssl wireguard-tools wireguard-go tini xfsprogs git openssh-client)
machine_packages=(dropbear-bin e2fsprogs)
