services:
  mysql:
    image: mysql:8
    configs:
      - source: my-cnf
        target: /etc/mysql/conf.d/my.cnf
        uid: "999"
        gid: "999"
        mode: 0444
    secrets:
      - source: root
        target: /run/secrets/mysql-root
        mode: 0400
    environment:
      MYSQL_ROOT_PASSWORD_FILE: /run/secrets/mysql-root
    volumes:
      - type: volume
        source: data
        target: /var/lib/mysql
        volume:
          nocopy: true
configs:
  my-cnf:
    file: my.cnf
secrets:
  root:
    environment: MYSQL_ROOT
volumes:
  data:
    driver: local
# shell MYSQL_ROOT=hush
# gives app_mysql: image mysql:8; env MYSQL_ROOT_PASSWORD_FILE=/run/secrets/mysql-root; mounts volume:app_data:/var/lib/mysql(noCopy); secrets
#    app_root:/run/secrets/mysql-root(mode 400) app_my-cnf:/etc/mysql/conf.d/my.cnf(uid 999, gid 999)
# gives secret app_root: content hush
# gives config app_my-cnf: content '[mysqld]\nmax_connections = 500\n'
