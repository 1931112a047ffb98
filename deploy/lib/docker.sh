# shellcheck shell=bash
# What the tests and benchmarks need that run Debian's dockerd.

# What dockerd and iptables load, beyond the libraries of the lab's own packages.
docker_libraries=(libdevmapper1.02.1 libip4tc2 libip6tc2 libnetfilter-conntrack3 libnfnetlink0)

# convert_image OCI_ARCHIVE NAME DOCKER_ARCHIVE: Docker before version 25 loads only archives with a manifest.json.
convert_image() {
    local manifest
    manifest=$(tar --extract --to-stdout --file "$1" ./index.json | jq -r '.manifests[0].digest | sub(":"; "/")')
    tar --extract --to-stdout --file "$1" "./blobs/$manifest" | jq --arg name "$2" '
        def blob: "blobs/" + (.digest | sub(":"; "/"));
        [{Config: (.config | blob), RepoTags: [$name], Layers: [.layers[] | blob]}]' >"${3%/*}/manifest.json"
    cp "$1" "$3"
    tar --append --file "$3" --directory "${3%/*}" manifest.json
}

# Prints the directories with the files of Docker and of all that it needs.
unpack_docker_engine() {
    local package
    for package in docker.io iptables "${docker_libraries[@]}"; do unpack_from_debian_12 "$package" || return; done
}
