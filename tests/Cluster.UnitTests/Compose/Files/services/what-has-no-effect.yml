# Stacks do well without these, and are deployed.
services:
  a:
    image: example/a
    container_name: a
    annotations: {com.example.foo: bar}
    attach: false
    blkio_config:
      weight: 300
      weight_device: [{path: /dev/sda, weight: 400}]
      device_read_bps: [{path: /dev/sdb, rate: "12mb"}]
      device_read_iops: [{path: /dev/sdb, rate: 120}]
      device_write_bps: [{path: /dev/sdb, rate: "1024k"}]
      device_write_iops: [{path: /dev/sdb, rate: 30}]
    cgroup_parent: m-executor-abcd
    cgroupns_mode: host
    cpu_count: 2
    cpu_percent: 10
    cpu_shares: 73
    cpu_period: 50000
    cpuset: 0-3
    external_links: [redis]
    mac_address: 02:42:ac:11:65:43
    mem_swappiness: 60
    oom_kill_disable: true
    pull_policy: never
    pull_refresh_after: 24h
    storage_opt: {size: 1G}
    develop: {watch: []}
    build: {context: ., dockerfile: Dockerfile}
    networks:
      default:
        ipv6_address: 2001:db8::5
        link_local_ips: [169.254.8.8]
        driver_opts: {a: b}
        priority: 1000
        gw_priority: 1
        mac_address: 02:42:ac:11:65:44
        ipv4_address: 10.0.0.5
    volumes:
      - {type: bind, source: /a, target: /a, bind: {selinux: z, create_host_path: true}}
      - {type: volume, target: /b, volume: {labels: {a: b}}}
  b:
    image: example/b
    annotations: [com.example.foo=bar]
    attach: "false"
    blkio_config:
      weight: "300"
      weight_device: [{path: /dev/sda, weight: "400"}]
      device_read_bps: [{path: /dev/sdb, rate: 1024}]
      device_read_iops: [{path: /dev/sdb, rate: "120"}]
      device_write_bps: [{path: /dev/sdb, rate: 1024}]
      device_write_iops: [{path: /dev/sdb, rate: "30"}]
    cpu_count: "2"
    cpu_percent: "10"
    cpu_shares: "73"
    mem_swappiness: "60"
    oom_kill_disable: "true"
    build: .
    logging: {driver: journald, options: {tag: b}}
    gpus: [{count: 1, options: {virtualization: "false"}}]
    deploy: {resources: {reservations: {devices: [{capabilities: [gpu], options: [a=b]}]}}}
    volumes: [{type: volume, target: /b, volume: {labels: [a=b]}}]
  c:
    image: example/c
    gpus: [{count: 1, options: [a=b]}]
    deploy: {resources: {reservations: {devices: [{capabilities: [gpu], options: {a: b}}]}}}
# gives app_a: image example/a; mounts bind:/a:/a(createsSource) volume::/b(volumeLabels a=b); resources.cgroup.cpus 0-3; resources.cgroup.ioWeight
#    300; resources.cgroup.deviceRates weight:/dev/sda=400 readbytes:/dev/sdb=12582912 writebytes:/dev/sdb=1048576 readoperations:/dev/sdb=120
#    writeoperations:/dev/sdb=30; resources.layerBytes 1073741824; networks app_default(address 10.0.0.5)
# gives app_b: image example/b; mounts volume::/b(volumeLabels a=b); privileges.devices nvidia.com/gpu=all; resources.generic nvidia.com/gpu=1;
#    resources.cgroup.ioWeight 300; resources.cgroup.deviceRates weight:/dev/sda=400 readbytes:/dev/sdb=1024 writebytes:/dev/sdb=1024
#    readoperations:/dev/sdb=120 writeoperations:/dev/sdb=30; logDriver journald tag=b
# gives app_c: image example/c; privileges.devices nvidia.com/gpu=all; resources.generic nvidia.com/gpu=1
# warns 5: services.a.container_name: it becomes a network alias; containers keep their task names
# warns 6: services.a.annotations: this has no effect: containers have labels only
# warns 7: services.a.attach: this has no effect: no terminal is attached; cluster service logs shows a service's output
# warns 15: services.a.cgroup_parent: this has no effect: a node puts its containers into its own cgroup
# warns 16: services.a.cgroupns_mode: this has no effect: a container sees its own cgroups only
# warns 17: services.a.cpu_count: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 18: services.a.cpu_percent: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 19: services.a.cpu_shares: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 20: services.a.cpu_period: this has no effect without cpu_quota
# warns 22: services.a.external_links: this has no effect: use the full name of the other stack's service, on a shared network
# warns 23: services.a.mac_address: this has no effect: the cluster assigns addresses
# warns 24: services.a.mem_swappiness: this has no effect: memswap_limit sets a container's swap limit
# warns 25: services.a.oom_kill_disable: this has no effect: a container that exceeds its memory limit is killed; oom_score_adj sets which is killed
#    first when a node runs out
# warns 26: services.a.pull_policy: this has no effect: nodes pull missing images
# warns 27: services.a.pull_refresh_after: this has no effect: each deployment resolves the image name again
# warns 29: services.a.develop: this has no effect: it is only for development
# warns 33: services.a.networks.default.ipv6_address: this has no effect: the cluster assigns addresses; services find each other by name
# warns 34: services.a.networks.default.link_local_ips: this has no effect: the cluster assigns addresses; services find each other by name
# warns 35: services.a.networks.default.driver_opts: this has no effect: options are given to the network, at the top of the file
# warns 36: services.a.networks.default.priority: this has no effect: the order of a service's networks has no effect
# warns 37: services.a.networks.default.gw_priority: this has no effect: outgoing traffic is routed through the node
# warns 38: services.a.networks.default.mac_address: this has no effect: the cluster assigns addresses; services find each other by name
# warns 41: services.a.volumes[0].bind.selinux: this has no effect: containers have no SELinux labels
# warns 45: services.b.annotations: this has no effect: containers have labels only
# warns 46: services.b.attach: this has no effect: no terminal is attached; cluster service logs shows a service's output
# warns 54: services.b.cpu_count: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 55: services.b.cpu_percent: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 56: services.b.cpu_shares: this has no effect: deploy.resources.limits.cpus limits a container's CPU use
# warns 57: services.b.mem_swappiness: this has no effect: memswap_limit sets a container's swap limit
# warns 58: services.b.oom_kill_disable: this has no effect: a container that exceeds its memory limit is killed; oom_score_adj sets which is killed
#    first when a node runs out
# warns 61: services.b.gpus[0].options: this has no effect: devices are passed through unchanged
# warns 62: services.b.deploy.resources.reservations.devices[0].options: this has no effect: devices are passed through unchanged
# warns 66: services.c.gpus[0].options: this has no effect: devices are passed through unchanged
# warns 67: services.c.deploy.resources.reservations.devices[0].options: this has no effect: devices are passed through unchanged
