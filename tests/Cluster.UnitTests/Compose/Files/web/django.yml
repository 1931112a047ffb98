services:
  db:
    image: postgres:16
    volumes:
      - ./data/db:/var/lib/postgresql/data
    environment:
      - POSTGRES_DB=postgres
      - POSTGRES_USER=postgres
      - POSTGRES_PASSWORD=postgres
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U postgres"]
      interval: 5s
      timeout: 5s
      retries: 5
  migrate:
    image: example/django:5
    command: python manage.py migrate --noinput
    depends_on:
      db: {condition: service_healthy}
    deploy: {mode: replicated-job}
  web:
    image: example/django:5
    command: >
      gunicorn shop.wsgi:application
      --bind 0.0.0.0:8000
      --workers 3
    ports:
      - "8000:8000"
    depends_on:
      db:
        condition: service_healthy
      migrate:
        condition: service_completed_successfully
  worker:
    image: example/django:5
    command: ["celery", "-A", "shop", "worker", "--loglevel=info"]
    depends_on: [db]
# gives app_db: image postgres:16; env POSTGRES_DB=postgres POSTGRES_PASSWORD=postgres POSTGRES_USER=postgres; mounts
#    bind:/srv/web/data/db:/var/lib/postgresql/data(createsSource); healthCheck.test CMD-SHELL 'pg_isready -U postgres'; healthCheck.interval 5s;
#    healthCheck.timeout 5s; healthCheck.retries 5
# gives app_migrate: image example/django:5; mode replicatedjob; dependsOn app_db:healthy; args python manage.py migrate --noinput; restart.condition
#    onfailure; restart.delay 3s; restart.maxAttempts 2
# gives app_web: image example/django:5; dependsOn app_db:healthy app_migrate:completed; args gunicorn shop.wsgi:application --bind 0.0.0.0:8000
#    --workers 3; ports *:8000->8000/tcp
# gives app_worker: image example/django:5; dependsOn app_db:started; args celery -A shop worker --loglevel=info
# warns 5: services.db.volumes[0]: /srv/web/data/db is a separate path on each node, created if missing: its local content is not copied
