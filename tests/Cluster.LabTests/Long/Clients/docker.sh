#!/bin/bash
# Docker's command line: what people do beyond the tutorials, and what once failed.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
small_image small
says 'API version: +1\.5[4-9]' docker version
is "$(dirname "$(docker volume inspect -f '{{.Mountpoint}}' "$(docker volume create)")" | sed 's|/volumes.*||')" \
    docker info -f '{{.DockerRootDir}}'

# Ports are free when a container has stopped, and can be left to the node.
for round in 1 2 3 4 5; do docker stop -t 1 "$(docker run -d --name "turn$round" -p 8071:80 lab/web:1)"; done
docker run -d --name web -p 0:80 -p 9000-9010:81 -v data:/data:rw --hostname web lab/web:1
soon curl -sf "http://127.0.0.1:$(docker port web 80 | sed -n '1s/.*://p')/"
says ':90[01][0-9]$' docker port web 81

# Docker is lenient here.
is '' docker run --rm -e NOTSET small sh -c 'env | grep NOTSET; true'
says 'listens on port' docker logs --tail -1 web
docker run --rm --name "$(printf 'a%.0s' {1..100})" small true
is '1000 1001' docker run --rm --tmpfs /x:uid=1000,gid=1001 small stat -c '%u %g' /x
is 'mail mail.example.org example.org' docker run --rm --hostname mail --domainname example.org small \
    sh -c 'echo $(hostname) $(hostname -f) $(cat /proc/sys/kernel/domainname)'
says 'log option mode is discarded' docker run --rm --log-opt mode=non-blocking --log-opt max-size=1m small true

# What inspect shows.
says 'PATH=.* \[data:/data:rw\] /www' \
    docker inspect -f '{{.Config.Env}} {{.HostConfig.Binds}} {{.Config.WorkingDir}}' web
says '^[0-9.]+ [0-9a-f:]{17}$' \
    docker inspect -f '{{range .NetworkSettings.Networks}}{{.Gateway}} {{.MacAddress}}{{end}}' web
docker network create --ipv6 own
docker network connect own web
says '"Gateway": "[0-9]' docker network inspect own
says virtual docker ps -s
says httpd docker top web aux
docker export web | docker import -c 'LABEL tried=yes' - imported
is "$(docker exec web ls /www)" docker run --rm imported ls /www

# A kill is no stop.
begin=$(date +%s.%N)
docker kill web
docker start web
docker stop web
docker events --since "$begin" --until "$(date +%s.%N)" -f container=web -f type=container \
    --format '{{.Action}}' >events
says '^kill die start (kill )?die stop$' xargs -a events

# The data of an anonymous volume outlive the container.
docker run --name once -v /kept small sh -c 'echo precious >/kept/file'
volume=$(docker inspect -f '{{range .Mounts}}{{.Name}}{{end}}' once)
docker rm once
is precious docker run --rm -v "$volume:/kept" small cat /kept/file

# A task is a container on its worker.
docker service create -d --name far -e NOTSET --constraint node.hostname==w1 lab/web:1
soon says '^Running' docker service ps --format '{{.CurrentState}}' far
task=$(on w1 docker ps --format '{{.Names}}')
id=$(docker inspect --type task -f '{{.Status.ContainerStatus.ContainerID}}' "$(docker service ps -q far)")
is "/$task" on w1 docker inspect -f '{{.Name}}' "$id"
on w1 docker cp "$task:/etc/passwd" "$HOME/passwd"
is "$(<passwd)" on w1 docker exec "$task" cat /etc/passwd
soon says 'listens on port' on w1 docker logs "$task"

# All tags go to a registry; a pull of all says what it leaves out.
start_registry
for tag in 1 latest; do docker tag small "127.0.0.1:5000/small:$tag"; done
docker push -a 127.0.0.1:5000/small
says '"1".*"latest"|"latest".*"1"' curl -sf http://127.0.0.1:5000/v2/small/tags/list
says 'Only the tag latest' docker pull -a 127.0.0.1:5000/small

# What is not there is refused with a way out.
fails 'connect both containers to one' docker run --rm --link web small true
fails 'IpcMode host, or one volume' docker run --rm --ipc container:web small true
fails 'which --ip sets' docker run --rm --mac-address 02:42:ac:11:00:02 small true
fails 'leave it out' docker run --rm --cgroup-parent /own small true
fails 'you can use .*syslog' docker run --rm --log-driver fluentd small true
fails "registry's website" docker search 127.0.0.1:5000/small
