# Volumes of CSI drivers: one that the stack creates, one of a group, and one that exists.
services:
  db:
    image: postgres:15
    volumes:
      - data:/var/lib/postgresql/data
      - {type: cluster, source: "group:scratch", target: /dev/scratch}
      - {type: cluster, source: archive, target: /archive, read_only: true}
volumes:
  archive: {external: true}
  data:
    driver: nfs.csi.k8s.io
    driver_opts: {server: 10.0.0.9, share: /export}
    x-cluster-spec:
      access_mode: {scope: multi, sharing: onewriter, mount_volume: {fs_type: nfs, mount_flags: [nfsvers=4.1]}}
      capacity_range: {required_bytes: 10G, limit_bytes: 20G}
      secrets: [{key: password, secret: storage}]
  disk:
    driver: disks.example.com
    x-cluster-spec:
      group: scratch
      availability: pause
      access_mode: {block_volume: {}}
      accessibility_requirements:
        requisite: [{segments: {zone: a}}, {segments: {zone: b}}]
        preferred: [{segments: {zone: b}}]
# gives app_db: image postgres:15; mounts cluster:archive:/archive(readOnly) cluster:group:scratch:/dev/scratch
#    cluster:app_data:/var/lib/postgresql/data
# gives volume app_data: driver nfs.csi.k8s.io; options server=10.0.0.9 share=/export; fsType nfs; mountFlags nfsvers=4.1; isMultiNode; sharing
#    onewriter; requiredBytes 10737418240; limitBytes 21474836480; secrets password=storage
# gives volume app_disk: driver disks.example.com; group scratch; isBlock; requisite zone=a zone=b; preferred zone=b; availability pause
