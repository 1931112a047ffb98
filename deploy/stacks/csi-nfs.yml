# The NFS driver of the Kubernetes project (kubernetes-csi/csi-driver-nfs), unchanged. See docs/csi.md.
#
#   NFS_DRIVER_IMAGE=…/nfsplugin:v4.11.0 cluster stack deploy -c csi-nfs.yml csi-nfs
#   cluster volume create --driver nfs.csi.k8s.io --opt server=10.0.0.9 --opt share=/export --scope multi --sharing all files
services:
  driver:
    image: ${NFS_DRIVER_IMAGE:?name the image nfsplugin, as in the driver's installation guide}
    # The driver's id of a node must stay the same, and differ from all others.
    environment:
      NODE_ID: "{{.Node.ID}}"
    entrypoint: [/bin/sh, -c, 'exec /nfsplugin --endpoint unix:///csi/csi.sock --nodeid "$$NODE_ID"']
    labels:
      cluster.csi.socket: /csi/csi.sock
    privileged: true
    # A mount keeps the network in which it was made, and must outlive this container.
    network_mode: host
    deploy:
      mode: global
