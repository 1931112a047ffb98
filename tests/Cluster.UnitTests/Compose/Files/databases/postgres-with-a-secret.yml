version: "3.8"
services:
  db:
    image: postgres:16
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - db_password
    volumes:
      - data:/var/lib/postgresql/data
    deploy:
      placement:
        constraints:
          - node.labels.disk == ssd
      resources:
        limits:
          cpus: '2'
          memory: 2G
        reservations:
          cpus: '0.25'
          memory: 512M
volumes:
  data:
secrets:
  db_password:
    file: ./secrets/db_password.txt
# gives app_db: image postgres:16; env POSTGRES_PASSWORD_FILE=/run/secrets/db_password POSTGRES_USER=shop; mounts
#    volume:app_data:/var/lib/postgresql/data; secrets app_db_password:db_password; resources.limits.nanoCpus 2000000000; resources.limits.memoryBytes
#    2147483648; resources.reservations.nanoCpus 250000000; resources.reservations.memoryBytes 536870912; placement.constraints 'node.labels.disk ==
#    ssd'
# gives secret app_db_password: content 'hush\n'
