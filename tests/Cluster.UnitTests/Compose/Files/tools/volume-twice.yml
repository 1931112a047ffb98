services:
  a: {image: busybox, volumes: ["./a:/a", "./b:/a/"], ports: ["80:80", "80:80/tcp"], environment: [A=1, A=2]}
# warns 2: services.a.volumes[0]: /srv/tools/a is a separate path on each node, created if missing: its local content is not copied
# warns 2: services.a.volumes[1]: /srv/tools/b is a separate path on each node, created if missing: its local content is not copied
# refuses 2: services.a: two mounts have the target '/a/': each needs its own
