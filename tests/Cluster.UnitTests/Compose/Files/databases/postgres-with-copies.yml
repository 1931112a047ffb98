services:
  db:
    image: postgres:15
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data:
    x-cluster-copies: 2
    x-cluster-copies-every: 10s
# gives app_db: image postgres:15; mounts volume:app_data:/var/lib/postgresql/data(volumeLabels cluster.copies=2 cluster.copies.every=10s)
