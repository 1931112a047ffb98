# shellcheck shell=bash disable=SC2154 # images.sh sets the variables
# The image of deploy/stacks/rabbitmq.yml, with the paths and the user of the official one.

image_sets+=([rabbitmq]=rabbitmq)
image_names+=([rabbitmq]=library/rabbitmq:3)
image_packages+=(
    [rabbitmq]="rabbitmq-server erlang-base erlang-asn1 erlang-crypto erlang-eldap erlang-inets erlang-mnesia erlang-os-mon
        erlang-parsetools erlang-public-key erlang-runtime-tools erlang-ssl erlang-syntax-tools erlang-tools erlang-xmerl
        libssl3 libstdc++6 libgcc-s1 libtinfo6 zlib1g libsystemd0 libcap2 libgcrypt20 libgpg-error0 liblzma5 libzstd1 liblz4-1
        libc-bin busybox util-linux libcap-ng0 libc6"
)

rabbitmq_files() {
    local erlang=$2/usr/lib/erlang
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/bin/setpriv
    cp -a "$1"/usr/lib/{erlang,rabbitmq} "$2/usr/lib/"
    install_libraries "$1" "$2" "$erlang"/erts-*/bin/{beam.smp,epmd,erl_call} "$erlang"/lib/crypto-*/priv/lib/crypto.so
    install -D -m 644 -t "$2/usr/lib/locale/C.utf8" "$1/usr/lib/locale/C.utf8/LC_CTYPE"
    install -m 755 "$image_recipes/rabbitmq/rabbitmq/entrypoint" "$2/usr/bin/entrypoint"
    install -D -m 644 -t "$2/etc/rabbitmq/conf.d" "$image_recipes/rabbitmq/rabbitmq/10-defaults.conf"
    add_user "$2" rabbitmq /var/lib/rabbitmq
    install -d -m 1777 "$2/var/log/rabbitmq"
}

rabbitmq_config() {
    printf '{"Env":["PATH=/usr/lib/rabbitmq/bin:/usr/lib/erlang/bin:/usr/bin:/bin","HOME=/var/lib/rabbitmq","LC_CTYPE=C.UTF-8"],'
    printf '"Entrypoint":["entrypoint"],"Cmd":["rabbitmq-server"],"ExposedPorts":{"5672/tcp":{}}}'
}
