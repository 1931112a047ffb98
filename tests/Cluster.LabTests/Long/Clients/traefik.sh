#!/bin/bash
# Traefik finds services of the cluster and containers of the machine by their labels.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
docker network create -d overlay --attachable front
rule() { echo "traefik.http.routers.$1.rule=Host(\`$1.test\`)"; }
docker service create -d --name shop --replicas 2 --network front --label "$(rule shop)" \
    --label traefik.http.services.shop.loadbalancer.server.port=80 lab/web:1
docker run -d --name blog --network front --label "$(rule blog)" lab/web:1

# The program and its libraries come from this machine.
small_image small
docker run -d --network front -p 127.0.0.1:8096:80 -v "${DOCKER_HOST#unix://}:/docker.sock" \
    -v "$CLUSTER_TEST_CLIENTS/bin/traefik:/traefik:ro" -v /usr/lib:/usr/lib:ro small /traefik \
    --global.checknewversion=false --global.sendanonymoususage=false --entrypoints.web.address=:80 \
    --providers.docker.endpoint=unix:///docker.sock --providers.swarm.endpoint=unix:///docker.sock \
    --providers.swarm.refreshseconds=1
answerers() {
    for _ in {1..8}; do curl -sf -H "Host: $1.test" http://127.0.0.1:8096/ | cut -d ' ' -f 1; done | sort -u | wc -l
}
soon is 1 answerers blog
soon is 2 answerers shop
docker service scale -d shop=3
soon is 3 answerers shop
