services:
  cadvisor:
    image: gcr.io/cadvisor/cadvisor:v0.49.1
    privileged: true
    devices:
      - /dev/kmsg:/dev/kmsg
    volumes:
      - /:/rootfs:ro
      - /var/run:/var/run:rw
      - /sys:/sys:ro
      - type: bind
        source: /var/lib/docker/
        target: /var/lib/docker
        read_only: true
        bind:
          propagation: rslave
    deploy:
      mode: global
      resources: {limits: {memory: 128M}, reservations: {memory: 64M}}
# gives app_cadvisor: image gcr.io/cadvisor/cadvisor:v0.49.1; mode global; mounts bind:/:/rootfs(readOnly, createsSource) bind:/sys:/sys(readOnly,
#    createsSource) bind:/var/lib/docker/:/var/lib/docker(readOnly, propagation rslave, createsSource) bind:/var/run:/var/run(createsSource);
#    privileges.hasAll; privileges.devices /dev/kmsg:/dev/kmsg; resources.limits.memoryBytes 134217728; resources.reservations.memoryBytes 67108864
# warns 12: services.cadvisor.volumes[3].source: containers store nothing there: the logging drivers syslog and journald forward logs, and cluster
#    volume ls shows volumes
