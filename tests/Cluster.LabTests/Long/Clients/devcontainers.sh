#!/bin/bash
# The command line of development containers builds an image, mounts the project, and runs commands in it.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
mkdir -p project/.devcontainer
echo source >project/main
printf 'FROM small\nRUN echo built >/built\n' >project/.devcontainer/Dockerfile
echo '{"build": {"dockerfile": "Dockerfile"}, "postCreateCommand": "cp main copy"}' \
    >project/.devcontainer/devcontainer.json
devcontainer() { node "$CLUSTER_TEST_CLIENT_MODULES/@devcontainers/cli/devcontainer.js" "$1" --workspace-folder project "${@:2}"; }
says '"outcome":"success"' devcontainer up
is source cat project/copy
is built devcontainer exec cat /built
