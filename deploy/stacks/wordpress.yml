# WordPress with MariaDB, on port 8002 of every node. Neither replicates itself, so the cluster keeps a replica of
# each volume on a second node, and fails over to it. The nodes need xfsprogs. See docs/databases.md.
#
#   sudo deploy/lab stack wordpress
#
# Elsewhere:
#
#   openssl rand -hex 16 | cluster secret create wordpress_db_password -
#   cluster stack deploy -c wordpress.yml wordpress
services:
  web:
    image: wordpress:6
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/wordpress_db_password
    secrets: [wordpress_db_password]
    volumes: ["site:/var/www/html"]
    ports: ["8002:80"]
    # This page needs the database. Before the installation it redirects, which passes too.
    x-cluster-readiness: {http: 80/wp-login.php}

  db:
    image: mariadb:10
    command: --log-warnings=1 # or it logs each readiness check
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/wordpress_db_password
      MARIADB_RANDOM_ROOT_PASSWORD: "yes"
    secrets: [wordpress_db_password]
    volumes: ["db:/var/lib/mysql"]
    # The port opens after the initialization and after crash recovery.
    x-cluster-readiness: {tcp: 3306}
    stop_grace_period: 2m

volumes:
  site: {x-cluster-copies: 2, x-cluster-copies-every: 1m}
  db: {x-cluster-copies: 2, x-cluster-copies-every: 10s, x-cluster-data: exclusive}

secrets:
  wordpress_db_password: {external: true}
