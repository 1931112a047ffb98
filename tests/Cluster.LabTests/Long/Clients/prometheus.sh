#!/bin/bash
# Prometheus finds containers, nodes, services and tasks, with the labels of their networks.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
docker run -d --name blog lab/web:1
docker network create -d overlay front
docker service create -d --name shop --replicas 2 --network front --publish 8097:80 lab/web:1

# The targets are only discovered: Prometheus drops them, and calls none.
job() { echo "- {job_name: $1, $2_sd_configs: [{host: '$DOCKER_HOST', refresh_interval: 1s, $3}], $drop}"; }
drop='relabel_configs: [{action: drop, source_labels: [job], regex: .*}]'
{
    echo scrape_configs:
    job containers docker
    for role in nodes services tasks; do job $role dockerswarm "role: $role"; done
} >prometheus.yml
prometheus --web.listen-address=127.0.0.1:9099 &>prometheus.log &
started+=($!)
found() { curl -sf http://127.0.0.1:9099/api/v1/targets | grep -oE '"__meta_[a-z_]+":"[^"]*"' | tr -d '"' | sort -u; }
for label in docker_container_name:/blog docker_network_name:bridge dockerswarm_node_hostname:w1 \
    dockerswarm_service_endpoint_port_publish_mode:ingress dockerswarm_task_slot:2 dockerswarm_network_name:ingress; do
    soon says "^__meta_$label$" found
done
