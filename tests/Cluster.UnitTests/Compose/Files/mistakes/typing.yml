services:
  web:
    image: nginx
    port: ["80:80"]
    environments: {A: 1}
    volume: [./a:/a]
    deploy:
      replica: 3
      restart_policy: {condition: on_failure}
    depends_on: [databse]
  database:
    imge: postgres
network: {}
# refuses 4: services.web.port: unknown key 'port': did you mean ports?; you can use blkio_config, build, cap_add, ...
# refuses 5: services.web.environments: unknown key 'environments': did you mean environment?; you can use blkio_config, build, cap_add, ...
# refuses 6: services.web.volume: unknown key 'volume': did you mean volumes?; you can use blkio_config, build, cap_add, ...
# refuses 8: services.web.deploy.replica: unknown key 'replica': did you mean replicas?; you can use endpoint_mode, labels, mode, ...
# refuses 9: services.web.deploy.restart_policy.condition: unknown restart condition 'on_failure': you can use any, on-failure and none
# refuses 10: services.web.depends_on[0]: there is no service databse, or its profile is not enabled: did you mean database?
# refuses 11: services.database: image is missing: a service needs one, or build
# refuses 12: services.database.imge: unknown key 'imge': did you mean image?; you can use blkio_config, build, cap_add, ...
# refuses 13: network: unknown key 'network': did you mean networks?; you can use configs, name, networks, ...
