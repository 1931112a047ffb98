#!/bin/bash
# Programs that read and write images through the daemon: skopeo, dive and syft.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
copy() { skopeo --insecure-policy copy --src-daemon-host "$DOCKER_HOST" --dest-daemon-host "$DOCKER_HOST" "$@"; }
copy docker-daemon:small:latest oci:layout:latest
copy oci:layout:latest docker-daemon:returned:1
is "$(docker run --rm small ls /www)" docker run --rm returned:1 ls /www

dive --json layers.json small:latest
says '"path": "bin/busybox"' cat layers.json
says '"userInput": ?"small' env SYFT_CHECK_FOR_APP_UPDATE=false syft --quiet --output json docker:small:latest
