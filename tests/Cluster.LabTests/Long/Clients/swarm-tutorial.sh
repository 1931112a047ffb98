#!/bin/bash
# The steps of Docker's tutorial for Swarm, with 'docker' or 'cluster': from three single machines to a drained node.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
cli=$1 swarm=swarm
[[ $cli == docker ]] || swarm=node
small_image alpine
for version in 7.4.0 7.4.1; do
    printf 'FROM redis:7\nLABEL tried=%s\n' $version >Dockerfile
    cluster image build -q -t redis:$version .
done
for node in w1 w2 m1; do on $node "$cli" $swarm leave --force; done
running() {
    "$cli" service ps "$1" -f desired-state=running --format "$2 {{.CurrentState}}" | sed -n 's/ Running.*//p' | sort | xargs
}
tasks_on() { # 'cluster ps' lists only the machine's own containers
    if [[ $cli == docker ]]; then
        on "$1" docker ps --format '{{.Names}}'
    else
        cluster node ps "$1" --format '{{.Name}}'
    fi
}

# Create the cluster, and add two nodes with the command that it prints.
"$cli" $swarm init --advertise-addr 10.99.0.11 | tee created
[[ $cli != docker ]] || says 'Swarm: active' docker info
soon says '\* +m1 +Ready +Active +Leader' "$cli" node ls
join=$(grep -o "$cli $swarm join --token.*" created)
says "${join//./\\.}" "$cli" $swarm join-token worker
# shellcheck disable=SC2086 # a command line
for node in w1 w2; do on $node $join; done
soon is 'Ready Ready Ready' bash -c "$cli node ls --format '{{.Status}}' | xargs"

# Deploy a service, inspect it, and find its container.
"$cli" service create --replicas 1 --name helloworld alpine ping 10.99.0.11
soon says 'helloworld +replicated +1/1 +alpine' "$cli" service ls
says 'Args:.*ping 10.99.0.11' "$cli" service inspect --pretty helloworld
says '"Replicas": 1' "$cli" service inspect helloworld
says '^helloworld\.1' tasks_on "$(running helloworld '{{.Node}}')"

# Scale it, and remove it.
"$cli" service scale helloworld=5
says '^m1 .*w1 .*w2' running helloworld '{{.Node}}'
says '^helloworld\.' tasks_on m1
says helloworld "$cli" service rm helloworld
soon fails '[nN]o such service|not found' "$cli" service inspect helloworld
for node in m1 w1 w2; do soon is '' tasks_on $node; done

# A rolling update. The delay is shorter than the tutorial's.
"$cli" service create --replicas 3 --name redis --update-delay 2s redis:7.4.0
says 'Delay:.*2s' "$cli" service inspect --pretty redis
"$cli" service update --image redis:7.4.1 redis
says 'Image:.*redis:7.4.1' "$cli" service inspect --pretty redis
"$cli" service update redis
is 'redis:7.4.1 redis:7.4.1 redis:7.4.1' running redis '{{.Image}}'
says '\\_ redis\.1 +redis:7.4.0 .*Shutdown' "$cli" service ps redis

# Drain a node, and bring it back.
is w1 "$cli" node update --availability drain w1
says 'Availability:.*[Dd]rain' "$cli" node inspect --pretty w1
soon says '^((m1|w2) ?){3}$' running redis '{{.Node}}'
is w1 "$cli" node update --availability active w1
says 'Availability:.*[Aa]ctive' "$cli" node inspect --pretty w1

# The routing mesh: each node answers, also one without a task.
"$cli" service create --name my-web --publish published=8080,target=80 --replicas 2 nginx
for address in 11 21 22; do soon curl -sf "http://10.99.0.$address:8080/"; done
"$cli" service update --publish-add published=8081,target=80 my-web
says '"PublishedPort":8081' "$cli" service inspect --format '{{json .Endpoint.Spec.Ports}}' my-web
soon curl -sf http://10.99.0.22:8081/
"$cli" service create --name direct --publish published=8082,target=80,mode=host --mode global nginx
soon curl -sf http://10.99.0.21:8082/
"$cli" service rm my-web direct redis
for node in m1 w1 w2; do soon is '' on $node docker ps -q; done
