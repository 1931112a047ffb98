services:
  db:
    image: postgres:15
    volumes:
      - rows:/var/lib/postgresql/data
      - {type: volume, target: /cache, x-cluster-data: scratch}
volumes:
  rows: {x-cluster-data: exclusive}
# gives app_db: image postgres:15; mounts volume::/cache(data scratch) volume:app_rows:/var/lib/postgresql/data(data exclusive)
