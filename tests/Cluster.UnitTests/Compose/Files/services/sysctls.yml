services:
  a: {image: elasticsearch, sysctls: [vm.max_map_count=262144]}
# refuses 2: services.a: sysctl 'vm.max_map_count' is not namespaced: you can use net.*, fs.mqueue.*, kernel.domainname and the System V IPC ones of
#    kernel.*
