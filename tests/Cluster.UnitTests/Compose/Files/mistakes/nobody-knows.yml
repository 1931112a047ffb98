# Each map has a key that nobody knows. The reader answers with those that it knows: ComposeKeyTests holds the table of keys against them.
nobody: 1
services:
  app:
    image: example/app
    nobody: 1
    deploy:
      nobody: 1
      resources:
        nobody: 1
        limits: {nobody: 1}
        reservations: {nobody: 1, devices: [{nobody: 1}]}
      restart_policy: {nobody: 1}
      update_config: {nobody: 1}
      rollback_config: {nobody: 1}
      placement: {nobody: 1, preferences: [{nobody: 1}]}
      x-cluster-schedule: {cron: "@daily", nobody: 1}
    healthcheck: {nobody: 1}
    logging: {nobody: 1}
    ulimits: {nofile: {soft: 1, hard: 1, nobody: 1}}
    env_file: [{path: ../web/spring.env, nobody: 1}]
    depends_on: {base: {nobody: 1}}
    devices: [{source: /dev/fuse, nobody: 1}]
    networks: {default: {nobody: 1}}
    ports: [{target: 80, nobody: 1}]
    secrets: [{source: s, nobody: 1}]
    configs: [{source: c, nobody: 1}]
    volumes: [{type: tmpfs, target: /a, nobody: 1, bind: {nobody: 1}, volume: {nobody: 1}, tmpfs: {nobody: 1}}]
  base: {image: example/base, gpus: [{nobody: 1}]}
networks:
  default: {nobody: 1, ipam: {nobody: 1, config: [{subnet: 10.1.0.0/24, nobody: 1}]}}
  old: {external: {name: x, nobody: 1}}
volumes: {v: {nobody: 1}}
secrets: {s: {content: x, nobody: 1}}
configs: {c: {content: x, nobody: 1}}
# refuses 2: nobody: unknown key 'nobody'; you can use configs, name, networks, ...
# refuses 6: services.app.nobody: unknown key 'nobody'; you can use blkio_config, build, cap_add, ...
# refuses 8: services.app.deploy.nobody: unknown key 'nobody'; you can use endpoint_mode, labels, mode, ...
# refuses 10: services.app.deploy.resources.nobody: unknown key 'nobody'; you can use limits, reservations
# refuses 11: services.app.deploy.resources.limits.nobody: unknown key 'nobody'; you can use cpus, memory, pids
# refuses 12: services.app.deploy.resources.reservations.nobody: unknown key 'nobody'; you can use cpus, devices, generic_resources, ...
# refuses 12: services.app.deploy.resources.reservations.devices[0].nobody: unknown key 'nobody'; you can use capabilities, count, device_ids, ...
# refuses 13: services.app.deploy.restart_policy.nobody: unknown key 'nobody'; you can use condition, delay, max_attempts, ...
# refuses 14: services.app.deploy.update_config.nobody: unknown key 'nobody'; you can use delay, failure_action, max_failure_ratio, ...
# refuses 15: services.app.deploy.rollback_config.nobody: unknown key 'nobody'; you can use delay, failure_action, max_failure_ratio, ...
# refuses 16: services.app.deploy.placement.nobody: unknown key 'nobody'; you can use constraints, max_replicas_per_node, preferences
# refuses 16: services.app.deploy.placement.preferences[0].nobody: unknown key 'nobody'; you can use spread
# refuses 17: services.app.deploy.x-cluster-schedule.nobody: unknown key 'nobody'; you can use cron, missed, overlap, ...
# refuses 18: services.app.healthcheck.nobody: unknown key 'nobody'; you can use disable, interval, retries, ...
# refuses 19: services.app.logging.nobody: unknown key 'nobody'; you can use driver, options
# refuses 20: services.app.ulimits.nofile.nobody: unknown key 'nobody'; you can use hard, soft
# refuses 21: services.app.env_file[0].nobody: unknown key 'nobody'; you can use format, path, required
# refuses 22: services.app.depends_on.base.nobody: unknown key 'nobody'; you can use condition, required, restart
# refuses 23: services.app.devices[0].nobody: unknown key 'nobody'; you can use permissions, source, target
# refuses 24: services.app.networks.default.nobody: unknown key 'nobody'; you can use aliases, ipv4_address
# refuses 25: services.app.ports[0].nobody: unknown key 'nobody'; you can use host_ip, mode, protocol, ...
# refuses 26: services.app.secrets[0].nobody: unknown key 'nobody'; you can use gid, mode, source, ...
# refuses 27: services.app.configs[0].nobody: unknown key 'nobody'; you can use gid, mode, source, ...
# refuses 28: services.app.volumes[0].nobody: unknown key 'nobody'; you can use bind, consistency, image, ...
# refuses 28: services.app.volumes[0].bind.nobody: unknown key 'nobody'; you can use create_host_path, propagation, recursive, ...
# refuses 28: services.app.volumes[0].volume.nobody: unknown key 'nobody': did you mean nocopy?; you can use labels, nocopy, subpath
# refuses 28: services.app.volumes[0].tmpfs.nobody: unknown key 'nobody'; you can use mode, size
# refuses 29: services.base.gpus[0].nobody: unknown key 'nobody'; you can use capabilities, count, device_ids, ...
# refuses 31: networks.default.nobody: unknown key 'nobody'; you can use attachable, driver, driver_opts, ...
# refuses 31: networks.default.ipam.nobody: unknown key 'nobody'; you can use config, driver
# refuses 31: networks.default.ipam.config[0].nobody: unknown key 'nobody'; you can use aux_addresses, gateway, ip_range, ...
# refuses 32: networks.old.external.nobody: unknown key 'nobody'; you can use name
# refuses 33: volumes.v.nobody: unknown key 'nobody'; you can use driver, driver_opts, external, ...
# refuses 34: secrets.s.nobody: unknown key 'nobody'; you can use content, environment, external, ...
# refuses 35: configs.c.nobody: unknown key 'nobody'; you can use content, environment, external, ...
