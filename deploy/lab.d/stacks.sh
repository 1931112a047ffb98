# shellcheck shell=bash
# Example stacks, and the images that only some of them need.

# The set of images that each example needs.
declare -A stack_images=([voting]=library [postgres]=patroni [redis]=library [rabbitmq]=rabbitmq [wordpress]=wordpress)

lab_stack() {
    local vote page
    (($# == 1)) || bad_usage "usage: stack voting|postgres|redis|rabbitmq|wordpress"
    lab_images "$1"
    case $1 in
        voting) deploy_stack voting voting/stack.yml database_password ;;
        postgres) deploy_stack postgres postgres.yml postgres_password postgres_replication_password ;;
        redis) deploy_stack redis redis.yml redis_password ;;
        rabbitmq) deploy_stack rabbitmq rabbitmq.yml rabbitmq_password rabbitmq_cookie ;;
        wordpress) deploy_stack wordpress wordpress.yml wordpress_db_password ;;
    esac
    on_node cluster stack ps "$1"
    case $1 in
        voting)
            open_port 8000
            vote=$page
            open_port 8001
            print_addresses "Vote $vote" "Results $page"
            ;;
        wordpress)
            open_port 8002
            print_addresses "WordPress $page"
            ;;
        *) printf '\ndocs/databases.md shows how to connect.\n' ;;
    esac
}

lab_images() {
    local stack
    for stack; do
        [[ -n $stack && -v stack_images[$stack] ]] ||
            bad_usage "there is no example stack '$stack'; there are: voting, postgres, redis, rabbitmq, wordpress"
    done
    (($#)) || load_image_set library
    for stack; do load_image_set "${stack_images[$stack]}"; done
}

# load_image_set SET: on the first manager. The other nodes get the images from there when they need them.
load_image_set() {
    set_node m1
    set_environment
    host_is_up || die "$node is $(host_is_down)"
    name_images "$1"
    make_images
    load_images
}

# deploy_stack NAME FILE SECRET…: from the first manager, with random secrets. Again with the same file it changes nothing.
deploy_stack() {
    local secret
    for secret in "${@:3}"; do
        on_node cluster secret ls --format '{{.Name}}' | grep -qxF "$secret" ||
            openssl rand -hex 16 | on_node cluster secret create "$secret" - >/dev/null ||
            die "the secret '$secret' could not be created: see the message above"
    done
    step "deploying the stack $1 from deploy/stacks/$2"
    # The limit only ends a deploy that is stuck. On a busy machine, a healthy one takes twenty times as long as on an idle one.
    if ! on_node timeout 15m cluster stack deploy -c "$here/stacks/$2" "$1" >&2; then
        on_node cluster stack ps "$1" >&2 || true
        die "the stack '$1' did not start: see its tasks above and '$lab_command logs m1'"
    fi
}
