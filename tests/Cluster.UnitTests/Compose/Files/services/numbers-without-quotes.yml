services:
  web:
    image: example/web
    scale: 2
    cpus: 1.5
    mem_limit: 1073741824
    mem_reservation: 67108864
    memswap_limit: 2147483648
    shm_size: 134217728
    dns_search: example.org
    tmpfs: /run
    volumes: [{type: tmpfs, target: /tmp, tmpfs: {size: 67108864, mode: 01777}}]
    devices: [{source: /dev/fuse, target: /dev/fuse, permissions: rwm}]
    label_file: [web.labels]
  gpu:
    image: example/train
    dns_search: [a.example.org, b.example.org]
    dns_opt: ["ndots:2"]
    gpus: [{driver: nvidia, device_ids: ["5"], capabilities: [gpu]}, {driver: nvidia, count: 2}]
    deploy: {resources: {reservations: {devices: [{driver: nvidia, count: all, capabilities: [gpu]}, {driver: cdi, device_ids: [acme.com/fpga=a]}]}}}
  gpus:
    image: example/train
    gpus: [{count: "all"}]
configs: {a: {environment: SITE, labels: {a: b}}, b: {content: x, labels: [c=d]}, c: {external: {name: old}}, d: {external: true}}
secrets: {a: {content: x, template_driver: golang, labels: [a=b]}}
# shell SITE=x
# gives app_gpu: image example/train; privileges.devices nvidia.com/gpu=5 nvidia.com/gpu=all acme.com/fpga=a; dns.search a.example.org b.example.org;
#    dns.options ndots:2; resources.generic nvidia.com/gpu=2
# gives app_gpus: image example/train; privileges.devices nvidia.com/gpu=all
# gives app_web: image example/web; replicas 2; labels shown=1; mounts tmpfs::/dev/shm(tmpfsSizeBytes 134217728) tmpfs::/run
#    tmpfs::/tmp(tmpfsSizeBytes 67108864, tmpfsMode 1777); privileges.devices /dev/fuse:/dev/fuse:rwm; dns.search example.org;
#    resources.limits.nanoCpus 1500000000; resources.limits.memoryBytes 1073741824; resources.reservations.memoryBytes 67108864; resources.swapBytes
#    1073741824
# gives secret app_a: labels a=b; content x; isTemplate
# gives config app_a: labels a=b; content x
# gives config app_b: labels c=d; content x
