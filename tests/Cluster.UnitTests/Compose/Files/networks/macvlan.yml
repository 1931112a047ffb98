services:
  a: {image: busybox, networks: {lan: {ipv4_address: 192.168.1.9, interface_name: eth7}}}
networks:
  lan:
    driver: macvlan
    driver_opts: {parent: eth0}
    ipam: {config: [{subnet: 192.168.1.0/24}]}
# refuses 2: services.a.networks.lan.interface_name: interface_name is not supported: interfaces are named eth0, eth1 and so on; let the program use
#    its host name
# refuses 5: networks.lan.driver: 'macvlan' is not allowed: overlay; network_mode: host gives a service the networks of its node
# refuses 6: networks.lan.driver_opts.parent: unknown option 'parent'; you can use com.docker.network.driver.mtu, encrypted, mtu
