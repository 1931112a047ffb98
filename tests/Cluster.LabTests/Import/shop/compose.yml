version: "3.8"
services:
  web:
    image: shop/web:1
    restart: always
    depends_on: [db]
    ports: ["8080:8000"]
    secrets: [db_password]
    volumes: ["./greeting.txt:/etc/greeting:ro"]
  db:
    image: postgres:15
    restart: always
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes:
      - /var/lib/postgresql/data # anonymous, as the official image declares it
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck: {test: pg_isready -U postgres, interval: 1s, start_period: 10m, retries: 100}
    stop_grace_period: 2m
  agent:
    image: python:3
    command: sleep 100000
    stop_signal: SIGKILL
    network_mode: host
secrets:
  db_password: {file: db_password.txt}
