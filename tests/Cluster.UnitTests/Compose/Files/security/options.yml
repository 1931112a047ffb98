services:
  a: {image: busybox, security_opt: ["no-new-privileges=true", "label:disable"]}
  b: {image: busybox, security_opt: ["label:type:container_runtime_t", "apparmor=docker-default", systempaths=unconfined]}
# warns 3: services.b.security_opt[0]: this has no effect: containers have no SELinux labels
# refuses 3: services.b.security_opt[2]: security option 'systempaths=unconfined' is not supported: you can use no-new-privileges, seccomp=FILE,
#    seccomp=unconfined, apparmor=PROFILE and apparmor=unconfined
