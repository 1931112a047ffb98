version: '3.3'
services:
  mysqldb:
    image: "mysql:8"
    restart: unless-stopped
    env_file: spring.env
    ports:
      - $MYSQLDB_LOCAL_PORT:$MYSQLDB_DOCKER_PORT
    volumes:
      - db:/var/lib/mysql
  app:
    depends_on:
      - mysqldb
    image: example/spring:1
    restart: on-failure
    env_file: ./spring.env
    environment:
      SPRING_APPLICATION_JSON: '{
        "spring.datasource.url" : "jdbc:mysql://mysqldb:$MYSQLDB_DOCKER_PORT/shop?useSSL=false",
        "spring.jpa.hibernate.ddl-auto" : "update"
      }'
    volumes:
      - .m2:/root/.m2
    stdin_open: true
    tty: true
volumes:
  db:
# shell MYSQLDB_LOCAL_PORT=3307 MYSQLDB_DOCKER_PORT=3306
# gives app_app: image example/spring:1; dependsOn app_mysqldb:started; env MYSQL_DATABASE=shop 'MYSQL_ROOT_PASSWORD=a long one'
#    'SPRING_APPLICATION_JSON={ "spring.datasource.url" : "jdbc:mysql://mysqldb:3306/shop?useSSL=false", "spring.jpa.hibernate.ddl-auto" : "update"
#    }'; mounts bind:/srv/web/.m2:/root/.m2(createsSource); tty; openStdin; restart.condition onfailure
# gives app_mysqldb: image mysql:8; env MYSQL_DATABASE=shop 'MYSQL_ROOT_PASSWORD=a long one'; mounts volume:app_db:/var/lib/mysql; ports
#    *:3307->3306/tcp
# warns 23: services.app.volumes[0]: /srv/web/.m2 is a separate path on each node, created if missing: its local content is not copied
