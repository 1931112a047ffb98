#!/bin/bash
# Runs the buildx script of the suite clients with the newest buildx, and then builds its project with Compose.
source "$(dirname "$0")/../../Docker/Clients/buildx.sh"

docker compose build
says '^192.0.2.9.mirror' docker run --rm project-job cat /found
is $'own linux xxx\nshared' docker run --rm project-app
