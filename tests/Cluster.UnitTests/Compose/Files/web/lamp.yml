version: "3.7"
services:
    php:
        build:
            context: ./php
            args:
                PHP_VERSION: 8.3
        image: example/php-apache:8.3
        ports:
            - "${HTTP_PORT:-8100}:80"
        volumes:
            - ./src:/var/www/html/
        depends_on:
            - db
    db:
        image: mysql:5.7
        command: --default-authentication-plugin=mysql_native_password --character-set-server=utf8mb4
        environment:
            - MYSQL_ROOT_PASSWORD=${DB_ROOT_PASSWORD:-root}
        cap_add: [SYS_NICE]
        ports:
            - "3306"
    phpmyadmin:
        image: phpmyadmin
        environment:
            PMA_HOST: db
            PMA_ARBITRARY: 1
        links: ["db:db"]
        ports:
            - 8101:80
# gives app_db: image mysql:5.7; args --default-authentication-plugin=mysql_native_password --character-set-server=utf8mb4; env
#    MYSQL_ROOT_PASSWORD=root; capabilityAdd SYS_NICE; ports *:->3306/tcp
# gives app_php: image example/php-apache:8.3; dependsOn app_db:started; mounts bind:/srv/web/src:/var/www/html/(createsSource); ports *:8100->80/tcp
# gives app_phpmyadmin: image phpmyadmin; dependsOn app_db:started; env PMA_ARBITRARY=1 PMA_HOST=db; ports *:8101->80/tcp
# warns 12: services.php.volumes[0]: /srv/web/src is a separate path on each node, created if missing: its local content is not copied
