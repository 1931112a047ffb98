version: '3.7'
services:
  server:
    image: drone/drone:2
    ports: [80:80]
    secrets: [{source: drone, target: drone.env, uid: '0', gid: '0', mode: 0o400}]
    environment: &drone
      DRONE_SERVER_HOST: ${DRONE_HOST-drone.example.org}
      DRONE_SERVER_PROTO: ${DRONE_PROTO:-https}
      DRONE_DEBUG: ${DEBUG:+true}
  runner:
    image: drone/drone-runner-docker:1
    environment: {<<: *drone, DRONE_RUNNER_CAPACITY: 2}
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
secrets: {drone: {content: "DRONE_RPC_SECRET=${SECRET}\n"}}
# shell SECRET=abc DEBUG=1
# gives app_runner: image drone/drone-runner-docker:1; env DRONE_DEBUG=true DRONE_RUNNER_CAPACITY=2 DRONE_SERVER_HOST=drone.example.org
#    DRONE_SERVER_PROTO=https; mounts bind:/var/run/docker.sock:/var/run/docker.sock
# gives app_server: image drone/drone:2; env DRONE_DEBUG=true DRONE_SERVER_HOST=drone.example.org DRONE_SERVER_PROTO=https; secrets
#    app_drone:drone.env(mode 400); ports *:80->80/tcp
# gives secret app_drone: content 'DRONE_RPC_SECRET=abc\n'
# warns 14: services.runner.volumes[0]: only nodes with a Docker engine, or with clusterd --docker-socket /var/run/docker.sock, have this socket:
#    tasks fail on others
