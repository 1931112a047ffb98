# shellcheck shell=bash
# Example stacks, and the images that only some of them need.

lab_stack() {
    local vote page
    [[ $* == voting ]] || bad_usage "usage: stack voting"
    load_library
    deploy_stack voting voting/stack.yml database_password
    on_node cluster stack ps voting
    open_port 8000
    vote=$page
    open_port 8001
    print_addresses "Vote $vote" "Results $page"
}

lab_images() {
    (($# == 0)) || bad_usage "images takes no arguments"
    load_library
}

# On the first manager: the other nodes get them from there when they need them.
load_library() {
    set_node m1
    set_environment
    host_is_up || die "$node is $(host_is_down)"
    name_images library
    make_images
    load_images
}

# deploy_stack NAME FILE SECRET: from the first manager, with a secret that is made by chance. Again with the same file it changes nothing.
deploy_stack() {
    on_node cluster secret ls --format '{{.Name}}' | grep -qxF "$3" ||
        openssl rand -hex 16 | on_node cluster secret create "$3" - >/dev/null ||
        die "the secret '$3' could not be created: see the message above"
    step "deploying the stack $1 from deploy/stacks/$2"
    # The limit only ends a deploy that is stuck. On a busy machine, a healthy one takes twenty times as long as on an idle one.
    if ! on_node timeout 15m cluster stack deploy -c "$here/stacks/$2" "$1" >&2; then
        on_node cluster stack ps "$1" >&2 || true
        die "the stack '$1' did not start: see its tasks above and '$lab_command logs m1'"
    fi
}
