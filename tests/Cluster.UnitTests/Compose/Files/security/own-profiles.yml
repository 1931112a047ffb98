# As docker compose has them: seccomp names a file beside this one, apparmor a profile that the nodes have loaded.
services:
  a: {image: busybox, security_opt: ["seccomp:./profile.json", "apparmor=web"]}
  b: {image: busybox, security_opt: ["seccomp=unconfined", "seccomp=builtin", "apparmor=unconfined"]}
# gives app_a: image busybox; privileges.seccompProfile
#    '{"defaultAction":"SCMP_ACT_ERRNO","syscalls":[{"names":["read","write"],"action":"SCMP_ACT_ALLOW","comment":"all that it needs"}]}';
#    privileges.appArmorProfile web
# gives app_b: image busybox; privileges.appArmorProfile unconfined
