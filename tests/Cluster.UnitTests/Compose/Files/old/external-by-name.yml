# How files of version 3.4 and before named what is there already, and how Swarm's stacks ask for the network of the node.
version: "3.4"
services:
  web:
    image: example/web
    networks: [front]
    volumes: ["data:/data"]
    secrets: [token]
  agent:
    image: example/agent
    networks: [hostnet]
networks:
  front: {external: {name: shared-front}}
  hostnet: {external: {name: host}}
volumes:
  data: {external: {name: shared-data}}
secrets:
  token: {external: {name: token-v3}}
# gives app_agent: image example/agent; network host; networks none
# gives app_web: image example/web; mounts volume:shared-data:/data(isExternal); secrets token-v3:token; networks shared-front
