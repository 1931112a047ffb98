# Without these a container would do something else, or be less safe: better no stack than another one.
services:
  a:
    image: busybox
    security_opt: [systempaths=unconfined]
    runtime: runsc
    userns_mode: keep-id
    isolation: hyperv
    device_cgroup_rules: ['c 1:3 mr']
    cpu_rt_period: '1400us'
    cpu_rt_runtime: 95000
    credential_spec: {file: my.json, config: a, registry: b}
    tmpfs: /run:exec
    volumes:
      - {type: bind, source: /a, target: /a, bind: {recursive: readonly}}
      - {type: volume, source: data, target: /b, volume: {subpath: sub}}
      - {type: image, source: busybox, target: /c, image: {subpath: bin}}
      - data:/d:U
  b:
    image: busybox
    runtime: nvidia
    cpu_rt_period: 1400
    cpu_rt_runtime: '400ms'
    pid: "service:a"
    ipc: container:a
    use_api_socket: true
volumes: {data: {x-cluster-spec: {group: a}}}
networks: {default: {driver_opts: {com.docker.network.bridge.enable_icc: "false"}, enable_ipv4: false}}
secrets: {a: {driver: vault, driver_opts: {path: x}, name: a}}
# refuses 5: services.a.security_opt[0]: security option 'systempaths=unconfined' is not supported: you can use no-new-privileges, seccomp=FILE,
#    seccomp=unconfined, apparmor=PROFILE and apparmor=unconfined
# refuses 6: services.a.runtime: 'runsc' is not allowed: containers run with runc
# refuses 7: services.a.userns_mode: 'keep-id' is not allowed: host
# refuses 8: services.a.isolation: 'hyperv' is not allowed: default
# refuses 9: services.a.device_cgroup_rules: device_cgroup_rules is not supported: name the devices themselves, under devices
# refuses 10: services.a.cpu_rt_period: cpu_rt_period is not supported: real-time CPU scheduling is not supported
# refuses 11: services.a.cpu_rt_runtime: cpu_rt_runtime is not supported: real-time CPU scheduling is not supported
# refuses 12: services.a.credential_spec: credential_spec is not supported: credential specs apply only to Windows containers
# refuses 15: services.a.volumes[0].bind.recursive: readonly needs read_only: true
# refuses 18: services.a.volumes[3]: unknown option 'U': you can use ro, rw, nocopy and the propagations rprivate, private, rshared, shared, rslave
#    and slave
# refuses 21: services.b.runtime: 'nvidia' is not allowed: containers run with runc; gpus: all gives them the GPUs
# refuses 22: services.b.cpu_rt_period: cpu_rt_period is not supported: real-time CPU scheduling is not supported
# refuses 23: services.b.cpu_rt_runtime: cpu_rt_runtime is not supported: real-time CPU scheduling is not supported
# refuses 24: services.b.pid: 'service:a' is not possible, as tasks may be on different nodes: a container shares its processes with no other; run
#    both programs in one container, or with host
# refuses 25: services.b.ipc: 'container:a' is not possible, as tasks may be on different nodes: a container shares its memory with no other; run both
#    programs in one container, or with host
# refuses 26: services.b.use_api_socket: use_api_socket is not supported: mount the socket that clusterd --docker-socket PATH makes on a node, such as
#    /run/cluster/docker.sock:/var/run/docker.sock
# refuses 27: volumes.data: driver is missing: a volume with x-cluster-spec needs the name of a CSI driver
# refuses 28: networks.default.driver_opts.com.docker.network.bridge.enable_icc: unknown option 'com.docker.network.bridge.enable_icc'; you can use
#    com.docker.network.driver.mtu, encrypted, mtu
# refuses 28: networks.default.enable_ipv4: a network always has IPv4: leave it out
# refuses 29: secrets.a: give its content with file, environment or content, or set external: true if it already exists
# refuses 29: secrets.a.driver: driver is not supported: the cluster keeps the content itself; give it with file, environment or content
# refuses 29: secrets.a.driver_opts: driver_opts is not supported: the cluster keeps the content itself; give it with file, environment or content
