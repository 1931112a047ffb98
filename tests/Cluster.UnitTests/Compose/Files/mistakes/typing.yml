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
# refuses 4: services.web.port: the key 'port' is not known here: do you mean ports?; you can use build, cap_add, cap_drop, ...
# refuses 5: services.web.environments: the key 'environments' is not known here: do you mean environment?; you can use build, cap_add, cap_drop, ...
# refuses 6: services.web.volume: the key 'volume' is not known here: do you mean volumes?; you can use build, cap_add, cap_drop, ...
# refuses 8: services.web.deploy.replica: the key 'replica' is not known here: do you mean replicas?; you can use endpoint_mode, labels, mode, ...
# refuses 9: services.web.deploy.restart_policy.condition: restart condition 'on_failure' is not known: you can use any, on-failure and none
# refuses 10: services.web.depends_on[0]: there is no service databse, or its profile is not enabled: do you mean database?
# refuses 11: services.database: image is missing: a service needs one, or build
# refuses 12: services.database.imge: the key 'imge' is not known here: do you mean image?; you can use build, cap_add, cap_drop, ...
# refuses 13: network: the key 'network' is not known here: do you mean networks?; you can use configs, name, networks, ...
