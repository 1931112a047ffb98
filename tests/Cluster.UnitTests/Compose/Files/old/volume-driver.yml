version: "2"
services:
  db:
    image: postgres
    volume_driver: flocker
    volumes: ["data:/data"]
  copy:
    image: busybox
    volumes_from: [db:ro]
volumes:
  data: {driver: flocker}
# refuses 5: services.db.volume_driver: volume_driver is not supported: configure volumes under 'volumes' at the top of the file
# refuses 9: services.copy.volumes_from: volumes_from is not supported: name the same volumes in both services
# refuses 11: volumes.data.driver: 'flocker' is not allowed: local; its driver_opts type, o and device can mount remote storage, and a volume of a CSI
#    driver needs x-cluster-spec
