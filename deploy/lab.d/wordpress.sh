# shellcheck shell=bash disable=SC2154 # images.sh sets the variables
# The images of deploy/stacks/wordpress.yml. They take the settings of the official ones that this file uses.

image_sets+=([wordpress]="mariadb wordpress")
image_names+=([mariadb]=library/mariadb:10 [wordpress]=library/wordpress:6)
image_packages+=(
    [mariadb]="mariadb-server-core mariadb-client-core libaio1 libnuma1 liburing2 libpcre2-8-0 libcrypt1 libssl3 libstdc++6
        libgcc-s1 zlib1g libedit2 libbsd0 libmd0 libncurses6 libtinfo6 libsystemd0 libcap2 libgcrypt20 libgpg-error0 liblzma5
        libzstd1 liblz4-1 busybox util-linux libcap-ng0 libc6"
    [wordpress]="wordpress wordpress-theme-twentytwentythree libjs-cropper libjs-underscore php-getid3 apache2-bin libapr1
        libaprutil1 libapache2-mod-php8.2 php8.2-common php8.2-mysql php8.2-opcache php8.2-xml libargon2-1 libsodium23 libxml2
        libicu72 libstdc++6 libgcc-s1 liblzma5 libpcre2-8-0 libssl3 zlib1g libcrypt1 libexpat1 libuuid1 media-types tzdata
        busybox libc6"
)

mariadb_files() {
    local program
    install_busybox "$1" "$2"
    for program in bin/setpriv sbin/mariadbd bin/mariadb bin/my_print_defaults bin/resolveip; do
        install_program "$1" "$2" "usr/$program"
    done
    install -m 755 -t "$2/usr/bin" "$1/usr/bin/mariadb-install-db" "$image_recipes/wordpress/mariadb/entrypoint"
    install -D -m 644 -t "$2/etc/mysql" "$image_recipes/wordpress/mariadb/my.cnf"
    mkdir -p "$2/usr/share"
    cp -r "$1/usr/share/mysql" "$2/usr/share/"
    add_user "$2" mysql /var/lib/mysql
}

mariadb_config() {
    printf '{"Env":["PATH=/usr/sbin:/usr/bin:/bin"],"Entrypoint":["entrypoint"],"Cmd":["mariadbd"],"ExposedPorts":{"3306/tcp":{}}}'
}

# Without GD, whose image codecs would double the size: WordPress makes no thumbnails.
wordpress_files() {
    local recipe=$image_recipes/wordpress/wordpress site=$1/usr/share/wordpress
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/sbin/apache2
    install -D -m 644 -t "$2/usr/lib/apache2" \
        "$1"/usr/lib/apache2/modules/{libphp8.2,mod_{mpm_prefork,authz_core,dir,mime,rewrite}}.so
    install -D -m 644 -t "$2/usr/lib/php" "$1"/usr/lib/php/*/{opcache,mysqlnd,mysqli,ctype,dom,xml}.so
    install_libraries "$1" "$2" "$2"/usr/lib/{apache2,php}/*.so
    install -D -m 755 -t "$2/usr/bin" "$recipe/entrypoint"
    install -m 644 -t "$2/etc" "$recipe"/{apache2.conf,php.ini} "$1/etc/mime.types"
    mkdir -p "$2"/{usr/src,usr/share,var/www/html}
    cp -r "$1/usr/share/zoneinfo" "$2/usr/share/"
    # Absolute links would lead to this machine's files. The relative ones lead into other packages.
    find "$site" -type l -lname '/*' -delete
    cp -rL "$site" "$2/usr/src/"
    install -m 644 "$recipe/wp-config.php" "$2/usr/src/wordpress/"
}

wordpress_config() {
    printf '{"Env":["PATH=/usr/sbin:/usr/bin:/bin"],"Entrypoint":["entrypoint"],"WorkingDir":"/var/www/html",'
    printf '"Cmd":["apache2","-f","/etc/apache2.conf","-DFOREGROUND"],"ExposedPorts":{"80/tcp":{}},"StopSignal":"SIGWINCH"}'
}
