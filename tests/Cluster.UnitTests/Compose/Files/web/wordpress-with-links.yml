# As the first tutorials had it, when services found each other by links only.
version: '2'
services:
  web:
    image: wordpress:4
    links:
      - db:mysql
      - cache
    ports:
      - "8000:80"
    environment:
      WORDPRESS_DB_HOST: mysql:3306
  db:
    image: mariadb:10.1
    environment:
      MYSQL_ROOT_PASSWORD: example
  cache:
    image: memcached
# gives app_cache: image memcached
# gives app_db: image mariadb:10.1; env MYSQL_ROOT_PASSWORD=example; networks app_default(aliases mysql)
# gives app_web: image wordpress:4; dependsOn app_cache:started app_db:started; env WORDPRESS_DB_HOST=mysql:3306; ports *:8000->80/tcp
