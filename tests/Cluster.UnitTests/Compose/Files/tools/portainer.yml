version: '3.2'
services:
  agent:
    image: portainer/agent:2.19.5
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - /var/lib/docker/volumes:/var/lib/docker/volumes
    networks:
      - agent_network
    deploy:
      mode: global
      placement:
        constraints: [node.platform.os == linux]
  portainer:
    image: portainer/portainer-ce:2.19.5
    command: -H tcp://tasks.agent:9001 --tlsskipverify
    ports:
      - "9443:9443"
      - "8000:8000"
    volumes:
      - portainer_data:/data
    networks:
      - agent_network
    deploy:
      mode: replicated
      replicas: 1
      placement:
        constraints: [node.role == manager]
networks:
  agent_network:
    driver: overlay
    attachable: true
volumes:
  portainer_data:
# gives app_agent: image portainer/agent:2.19.5; mode global; mounts bind:/var/lib/docker/volumes:/var/lib/docker/volumes(createsSource)
#    bind:/var/run/docker.sock:/var/run/docker.sock; placement.constraints 'node.platform.os == linux'; networks app_agent_network
# gives app_portainer: image portainer/portainer-ce:2.19.5; args -H tcp://tasks.agent:9001 --tlsskipverify; mounts volume:app_portainer_data:/data;
#    placement.constraints 'node.role == manager'; ports *:8000->8000/tcp *:9443->9443/tcp; networks app_agent_network
# gives network app_agent_network: isAttachable
# warns 6: services.agent.volumes[0]: only nodes with a Docker engine, or with clusterd --docker-socket /var/run/docker.sock, have this socket: tasks
#    fail on others
# warns 7: services.agent.volumes[1]: containers store nothing there: the logging drivers syslog and journald forward logs, and cluster volume ls
#    shows volumes
