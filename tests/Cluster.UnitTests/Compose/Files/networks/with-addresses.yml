services:
  a: {image: busybox, networks: [lan]}
networks:
  lan:
    name: office
    driver: overlay
    driver_opts: {com.docker.network.driver.mtu: 1400}
    ipam:
      driver: default
      config:
        - subnet: 10.50.0.0/16
          ip_range: 10.50.5.0/24
          gateway: 10.50.0.254
          aux_addresses: {printer: 10.50.5.6, router: 10.50.5.5}
      options: {foo: bar}
# gives app_a: image busybox; networks office
# gives network office: subnet 10.50.0.0/16; gateway 10.50.0.254; ipRange 10.50.5.0/24; auxiliaryAddresses printer=10.50.5.6 router=10.50.5.5; mtu
#    1400
# warns 15: networks.lan.ipam.options: this has no effect: the cluster assigns addresses itself
