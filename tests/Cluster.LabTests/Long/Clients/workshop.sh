#!/bin/bash
# The steps of Docker's workshop for beginners, with 'docker' or 'cluster'. The application is our own, in Python.
source "$(dirname "$0")/../../Docker/Clients/common.sh"
cli=$1 image=
[[ $cli == docker ]] || image=image
small_image alpine
mkdir -p todo/src && cd todo
echo 'No items yet' >src/empty
echo nothing >requirements
cat >src/app.py <<'TEXT'
import http.server, os, sqlite3, time
import psycopg2

def connect():
    if "DB_HOST" not in os.environ:
        os.makedirs("/etc/todos", exist_ok=True)
        return sqlite3.connect("/etc/todos/todo.db", isolation_level=None)
    while True:
        try:
            db = psycopg2.connect(host=os.environ["DB_HOST"], user="postgres", password="secret", dbname="todos")
            db.autocommit = True
            return db
        except psycopg2.OperationalError:
            time.sleep(0.3)

class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path[1:].isalpha():
            db.execute(f"insert into items values ('{self.path[1:]}')")
        db.execute("select name from items")
        self.send_response(200)
        self.end_headers()
        self.wfile.write((" ".join(name for name, in db.fetchall()) or open("src/empty").read()).encode())

db = connect().cursor()
db.execute("create table if not exists items (name text)")
print("Listening on port 3000", flush=True)
http.server.HTTPServer(("", 3000), Page).serve_forever()
TEXT
page() { curl -sf "http://localhost:3000/$1"; }
# shellcheck disable=SC2086 # with cluster, these are commands of 'image'
of_image() { "$cli" $image "$@"; }

# Put the application into a container.
cat >Dockerfile <<'TEXT'
# syntax=docker/dockerfile:1
FROM python:3
LABEL tried=yes
WORKDIR /app
COPY requirements ./
RUN echo installing $(cat requirements)
COPY . .
CMD ["python", "src/app.py"]
EXPOSE 3000
TEXT
of_image build -t getting-started .
id=$("$cli" run -d -p 127.0.0.1:3000:3000 getting-started)
soon is 'No items yet' page
says 'getting-started .*127.0.0.1:3000->3000/tcp' "$cli" ps

# Update it: the old container still has the port.
echo 'Add an item' >src/empty
says 'CACHED|Using cache' of_image build -t getting-started .
fails 'already allocated' "$cli" run -dp 127.0.0.1:3000:3000 getting-started
"$cli" stop "$id"
"$cli" rm "$id"
id=$("$cli" run -dp 127.0.0.1:3000:3000 getting-started)
soon is 'Add an item' page
"$cli" rm -f "$id"

# Share it, and run it where it is not yet.
start_registry
fails 'getting-started' of_image push 127.0.0.1:5000/me/getting-started
says '^getting-started' "$cli" image ls
of_image build --platform "linux/$(dpkg --print-architecture)" -t getting-started .
of_image tag getting-started 127.0.0.1:5000/me/getting-started
of_image push 127.0.0.1:5000/me/getting-started
"$cli" image rm 127.0.0.1:5000/me/getting-started
id=$("$cli" run -dp 0.0.0.0:3000:3000 127.0.0.1:5000/me/getting-started)
soon curl -sf http://10.99.0.11:3000/
"$cli" rm -f "$id"

# Files end with their container, unless they are in a volume.
"$cli" run --rm alpine touch greeting.txt
fails 'No such file' "$cli" run --rm alpine stat greeting.txt
"$cli" volume create todo-db
for expected in milk 'milk milk'; do
    id=$("$cli" run -dp 127.0.0.1:3000:3000 --mount type=volume,src=todo-db,target=/etc/todos getting-started)
    soon page
    is "$expected" page milk
    "$cli" rm -f "$id"
done
test -f "$("$cli" volume inspect todo-db | sed -n 's/.*"Mountpoint": "\(.*\)".*/\1/p')/todo.db"

# Bind mounts show changes at once, on both sides.
typed 'cd src; touch myfile.txt; exit' "$cli run -it --mount type=bind,src=$PWD,target=/src alpine sh"
rm myfile.txt
id=$("$cli" run -dp 127.0.0.1:3000:3000 -w /app --mount type=bind,src=.,target=/app python:3 sh -c 'python src/app.py')
soon says 'Listening on port 3000' "$cli" logs "$id"
echo Add >src/empty
is Add page
"$cli" rm -f "$id"

# A database in a container of its own. Without --driver, cluster makes a network for services.
if [[ $cli == docker ]]; then docker network create todo-app; else cluster network create -d bridge todo-app; fi
db=$("$cli" run -d --network todo-app --network-alias db -v todo-data:/var/lib/postgresql/data \
    -e POSTGRES_PASSWORD=secret -e POSTGRES_DB=todos postgres:15)
says 'Address.*[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+' \
    typed 'nslookup -type=a db. | tail -n 3; exit' "$cli run -it --network todo-app alpine"
id=$("$cli" run -dp 127.0.0.1:3000:3000 -w /app -v "$PWD:/app" --network todo-app -e DB_HOST=db \
    python:3 python src/app.py)
soon page
is bread page bread
says bread typed $'select * from items;\n\\q' "$cli exec -it $db psql -P pager=off -U postgres todos"
"$cli" rm -f "$id" "$db"

# The same as a Compose file.
cat >compose.yaml <<'TEXT'
services:
  app:
    image: python:3
    command: sh -c "python src/app.py"
    ports: [127.0.0.1:3000:3000]
    working_dir: /app
    volumes: ["./:/app"]
    environment: {DB_HOST: db}
  db:
    image: postgres:15
    volumes: ["todo-data:/var/lib/postgresql/data"]
    environment: {POSTGRES_PASSWORD: secret, POSTGRES_DB: todos}
volumes:
  todo-data:
TEXT
if [[ $cli == docker ]]; then
    docker compose up -d
    soon says 'app-1 .*Listening on port 3000' docker compose logs
    is tea page tea
    docker compose down --volumes -t 1
else
    cluster stack deploy -c compose.yaml todo
    soon says 'todo_app.*Listening on port 3000' cluster stack logs todo
    soon page
    is tea page tea
    cluster stack rm todo
    for node in w1 w2; do on $node docker volume prune -af; done
fi

# Layers, and a build in two stages.
says 'RUN echo installing' "$cli" image history --no-trunc getting-started
printf 'FROM python:3 AS build\nRUN echo made >/index.html\nFROM nginx:alpine\nLABEL tried=yes\n' >Dockerfile
echo 'COPY --from=build /index.html /usr/share/nginx/html' >>Dockerfile
of_image build -t site .
"$cli" run -dp 127.0.0.1:3000:80 site
soon is made page
