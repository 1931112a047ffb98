# A poll, on port 8000 of every node, and what came of it so far, on port 8001. Votes wait in a queue until a worker has put them into the
# database. A vote that was thanked for counts, once, whatever becomes of front ends and workers. In the lab:
#
#   sudo deploy/lab stack voting
#
# Elsewhere, with python:3 and the packages redis and psycopg2 as the image of the programs:
#
#   openssl rand -hex 16 | cluster secret create database_password -
#   DATA_NODE=$(hostname) cluster stack deploy -c stack.yml voting
services:
  vote:
    image: lab/python:3
    command: python3 /vote.py
    user: nobody
    configs: [vote.py, pages.py, poll.txt]
    networks: [front]
    ports:
      - "8000:8000"
    depends_on:
      queue: {condition: service_healthy}
    healthcheck: &page-answers
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8000/"]
      interval: 10s
      timeout: 5s
      start_period: 5m
      start_interval: 1s
    deploy:
      replicas: 2
      update_config: {order: start-first}
      resources: &small
        limits: {cpus: "0.5", memory: 64M}

  # Writes each vote to its disk before it says that it has it.
  queue:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always
    networks: [front]
    volumes:
      - queue:/data
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 10s
      start_period: 5m
      start_interval: 1s
    # A volume stays on its node, and who needs it stays there too.
    deploy: &where-the-data-is
      placement:
        constraints: ["node.hostname == ${DATA_NODE:-m1}"]
      resources:
        limits: {memory: 256M}

  worker:
    image: lab/python:3
    command: python3 /worker.py
    user: nobody
    configs: [worker.py]
    secrets: [database_password]
    networks: [front, back]
    depends_on:
      queue: {condition: service_healthy}
      tables: {condition: service_completed_successfully}
    deploy:
      replicas: 2
      resources: *small

  database:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/database_password
    secrets: [database_password]
    networks: [back]
    volumes:
      - votes:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "-U", "postgres"]
      interval: 10s
      start_period: 10m # the first start creates the database, and would begin again if it were killed
      start_interval: 1s
    deploy: *where-the-data-is

  # Runs once, when the database is there.
  tables:
    image: postgres:15
    command: ["sh", "-ec", "PGPASSWORD=$$(cat /run/secrets/database_password) psql -h database -U postgres -f /tables.sql -v ON_ERROR_STOP=1"]
    configs: [tables.sql]
    secrets: [database_password]
    networks: [back]
    depends_on:
      database: {condition: service_healthy}
    deploy:
      mode: replicated-job

  results:
    image: lab/python:3
    command: python3 /results.py
    user: nobody
    configs: [results.py, pages.py, poll.txt]
    secrets: [database_password]
    networks: [back]
    ports:
      - "8001:8000"
    depends_on:
      tables: {condition: service_completed_successfully}
    healthcheck: *page-answers
    deploy:
      resources: *small

# Who is on the front only does not see the database.
networks:
  front:
  back:

volumes:
  queue:
  votes:

configs:
  poll.txt: {file: poll.txt}
  pages.py: {file: pages.py}
  vote.py: {file: vote.py}
  worker.py: {file: worker.py}
  results.py: {file: results.py}
  tables.sql: {file: tables.sql}

secrets:
  database_password:
    external: true
