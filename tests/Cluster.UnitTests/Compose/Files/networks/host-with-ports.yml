services:
  a: {image: busybox, network_mode: host, ports: ["80:80"], dns: [192.0.2.1], hostname: a, expose: [80]}
  b: {image: busybox, network_mode: host, extra_hosts: ["a:127.0.0.1"], sysctls: [net.core.somaxconn=1024]}
# warns 2: services.a.ports: this has no effect: on the host network a program's ports are reachable directly
# refuses 3: services.b: sysctl 'net.core.somaxconn' would change the node: net.* is not allowed with network host
