services:
  agent:
    image: example/agent:7
    pid: host
    ipc: host
    cgroup: host
    userns_mode: host
    environment:
      - AGENT_API_KEY
      - AGENT_HOSTNAME={{.Node.Hostname}}
    cap_add: [SYS_ADMIN, SYS_PTRACE, NET_RAW]
    security_opt: [apparmor:unconfined, "seccomp=unconfined"]
    volumes: ["/sys/kernel/debug:/sys/kernel/debug"]
# shell AGENT_API_KEY=abc
# gives app_agent: image example/agent:7; env AGENT_API_KEY=abc AGENT_HOSTNAME={{.Node.Hostname}}; mounts
#    bind:/sys/kernel/debug:/sys/kernel/debug(createsSource); capabilityAdd NET_RAW SYS_ADMIN SYS_PTRACE; privileges.isUnconfined;
#    privileges.appArmorProfile unconfined; privileges.hasHostProcesses; privileges.hasHostIpc
# warns 6: services.agent.cgroup: this has no effect: a container sees its own cgroups only
