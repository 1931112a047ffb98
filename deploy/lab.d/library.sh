# shellcheck shell=bash
# Images for the stack files of tutorials, which name redis, postgres, python and nginx. They take the settings that the official ones take.

image_names+=(
    [redis]="library/redis:7 library/redis:alpine library/redis:latest"
    [postgres]="library/postgres:15 library/postgres:alpine library/postgres:latest"
    [python]="lab/python:3 library/python:3 library/python:latest"
    [webserver]="library/nginx:1 library/nginx:alpine library/nginx:latest"
)
# What libpq5 and PostgreSQL itself load, and what these libraries load.
libpq_packages="libpq5 libssl3 libgssapi-krb5-2 libkrb5-3 libk5crypto3 libkrb5support0 libcom-err2 libkeyutils1 libldap-2.5-0 libsasl2-2 libgnutls30
    libp11-kit0 libffi8 libidn2-0 libunistring2 libtasn1-6 libnettle8 libhogweed6 libgmp10 zlib1g libc6"
image_packages+=(
    [redis]="redis-tools libatomic1 libjemalloc2 liblzf1 libssl3 libsystemd0 libcap2 libgcrypt20 libgpg-error0 liblzma5 libzstd1 liblz4-1
        libstdc++6 libgcc-s1 busybox util-linux libcap-ng0 libc6"
    [postgres]="postgresql-15 postgresql-client-15 $libpq_packages libpam0g libaudit1 libcap-ng0 libxml2 libxslt1.1 libicu72 libstdc++6 libgcc-s1
        libsystemd0 libcap2 libgcrypt20 libgpg-error0 liblzma5 libzstd1 liblz4-1 libuuid1 libreadline8 libtinfo6 tzdata libc-bin busybox util-linux"
    [python]="python3.11-minimal libpython3.11-minimal libpython3.11-stdlib python3-redis python3-async-timeout python3-deprecated python3-wrapt
        python3-packaging python3-pika python3-psycopg2 $libpq_packages libbz2-1.0 libcrypt1 libexpat1 liblzma5 libncursesw6 libreadline8 libsqlite3-0
        libtinfo6 libuuid1 busybox"
    [webserver]="nginx nginx-common gettext-base busybox libc6 libcrypt1 libpcre2-8-0 libssl3 zlib1g"
)

redis_files() {
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/bin/setpriv
    install_program "$1" "$2" usr/bin/redis-check-rdb # the server, too, by another name
    install_program "$1" "$2" usr/bin/redis-cli
    ln -s redis-check-rdb "$2/usr/bin/redis-server"
    install -m 755 "$image_recipes/library/redis/entrypoint" "$2/usr/bin/entrypoint"
    add_user "$2" redis /data
    chmod 1777 "$2/data" # for 'user: redis'. In the official image it belongs to that user, but here all files belong to root
}

redis_config() {
    printf '{"Env":["PATH=/usr/bin:/bin"],"Entrypoint":["entrypoint"],"Cmd":["redis-server"],"WorkingDir":"/data","ExposedPorts":{"6379/tcp":{}}}'
}

# Without the compiler for queries and what it needs: that is half of the packages.
postgres_files() {
    local program programs=usr/lib/postgresql/15/bin modules=usr/lib/postgresql/15/lib
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/bin/setpriv
    for program in postgres initdb pg_ctl pg_isready psql createdb dropdb createuser pg_dump pg_dumpall pg_restore; do
        install_program "$1" "$2" "$programs/$program"
    done
    mkdir -p "$2/$modules" "$2/usr/share/postgresql" "$2/usr/lib/locale"
    find "$1/$modules" -maxdepth 1 -name '*.so' ! -name 'llvmjit*' ! -name sepgsql.so -exec cp -t "$2/$modules" {} +
    install_libraries "$1" "$2" "$2/$modules"/{libpqwalreceiver,pgxml,uuid-ossp}.so
    cp -r "$1/usr/share/postgresql/15" "$2/usr/share/postgresql/"
    cp -r "$1/usr/lib/locale/C.utf8" "$2/usr/lib/locale/"
    cp -r "$1/usr/share/zoneinfo" "$2/usr/share/"
    rm -rf "$2/usr/share/postgresql/15/man" "$2"/usr/share/zoneinfo/{posix,right}
    ln -s ../run "$2/var/run"
    install -m 755 "$image_recipes/library/postgres/entrypoint" "$2/usr/bin/entrypoint"
    add_user "$2" postgres /var/lib/postgresql/data
}

postgres_config() {
    printf '{"Env":["PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin","LANG=C.UTF-8","PGDATA=/var/lib/postgresql/data"],"Entrypoint":["entrypoint"],'
    printf '"Cmd":["postgres"],"ExposedPorts":{"5432/tcp":{}},"StopSignal":"SIGINT"}'
}

# Compiled, so that not every container does that when it starts.
python_files() {
    local library=usr/lib/python3.11 packages=usr/lib/python3/dist-packages
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/bin/python3.11
    ln -s python3.11 "$2/usr/bin/python3"
    ln -s python3.11 "$2/usr/bin/python"
    cp -r "$1/$library" "$2/usr/lib/"
    cp -r "$1/usr/lib/python3" "$2/usr/lib/"
    rm -rf "$2/$library"/lib-dynload/{_dbm,nis}.*.so "$2/$library"/{lib2to3,pydoc_data}
    install_libraries "$1" "$2" "$2/$library"/lib-dynload/*.so "$2/$packages"/*/*.so
    PYTHONHOME=$2/usr run_unpacked "$1" "$2/usr/bin/python3.11" \
        -m compileall -q -s "$2" --invalidation-mode unchecked-hash "$2/$library" "$2/$packages"
}

python_config() { printf '{"Env":["PATH=/usr/bin:/bin","LANG=C.UTF-8"],"Cmd":["python3"]}'; }

# The pages of /usr/share/nginx/html, as long as nobody mounts other settings.
webserver_files() {
    install_busybox "$1" "$2"
    install_program "$1" "$2" usr/sbin/nginx
    install_program "$1" "$2" usr/bin/envsubst
    install -D -m 755 "$image_recipes/library/webserver/entrypoint" "$2/usr/bin/entrypoint"
    install -D -m 644 "$image_recipes/library/webserver/nginx.conf" "$2/etc/nginx/nginx.conf"
    install -D -m 644 "$image_recipes/library/webserver/default.conf" "$2/etc/nginx/conf.d/default.conf"
    install -D -m 644 -t "$2/etc/nginx" "$1/etc/nginx"/{mime.types,fastcgi_params,proxy_params,uwsgi_params}
    install -D -m 644 -t "$2/usr/share/nginx/html" "$1/usr/share/nginx/html/index.html"
    mkdir -p "$2/var/log/nginx"
    ln -s /dev/stdout "$2/var/log/nginx/access.log"
    ln -s /dev/stderr "$2/var/log/nginx/error.log"
    add_user "$2" nginx /var/cache/nginx
}

webserver_config() {
    printf '{"Env":["PATH=/usr/sbin:/usr/bin:/bin"],"Entrypoint":["entrypoint"],"Cmd":["nginx","-g","daemon off;"],'
    printf '"ExposedPorts":{"80/tcp":{}},"StopSignal":"SIGQUIT"}'
}

# add_user ROOT NAME DIRECTORY: who the image's server runs as, with the number that official images use.
add_user() {
    echo "$2:x:999:999::$3:/bin/sh" >>"$1/etc/passwd"
    echo "$2:x:999:" >>"$1/etc/group"
    mkdir -p "$1/$3"
}
