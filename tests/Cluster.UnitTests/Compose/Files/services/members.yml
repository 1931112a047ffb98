# A primary check, a group of services with a limit, and a fixed address.
services:
  db:
    image: example/db
    x-cluster-primary: {http: 8008/primary}
    networks: {default: {ipv4_address: 10.9.0.5}}
    deploy:
      x-cluster-members: {group: store, max_unavailable: 2}
# gives app_db: image example/db; primaryCheck.test HTTP 8008/primary; members MemberPolicy { Group = store, MaxUnavailable = 2 }; networks
#    app_default(address 10.9.0.5)
