services:
  a: {image: busybox, scale: 1, deploy: {mode: global}}
  b: {image: busybox, deploy: {mode: global, replicas: 1}}
  c: {image: busybox, container_name: c, deploy: {replicas: 0}}
  d: {image: busybox, restart: no, platform: linux, user: 0}
# warns 4: services.c.container_name: it becomes a network alias; containers keep their task names
# refuses 2: services.a.scale: a global service runs one task on each node: leave replicas out
# refuses 3: services.b.deploy.replicas: a global service runs one task on each node: leave replicas out
