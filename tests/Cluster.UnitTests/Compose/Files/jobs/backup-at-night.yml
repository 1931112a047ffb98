services:
  backup:
    image: example/restic:0.17
    command: backup /data
    environment: {RESTIC_REPOSITORY: "s3:https://s3.example.org/backup", RESTIC_PASSWORD_FILE: /run/secrets/restic}
    secrets: [restic]
    volumes: ["data:/data:ro"]
    deploy:
      mode: replicated-job
      x-cluster-schedule: {cron: "30 2 * * *", timezone: Europe/Berlin}
      restart_policy: {condition: on-failure, max_attempts: 3}
  web:
    image: example/web
    volumes: ["data:/data"]
volumes: {data: {external: true, name: shop-data}}
secrets: {restic: {external: true}}
# gives app_backup: image example/restic:0.17; mode replicatedjob; schedule.cron '30 2 * * *'; schedule.timeZone Europe/Berlin; args backup /data; env
#    RESTIC_PASSWORD_FILE=/run/secrets/restic RESTIC_REPOSITORY=s3:https://s3.example.org/backup; mounts volume:shop-data:/data(readOnly, isExternal);
#    secrets restic:restic; restart.condition onfailure; restart.maxAttempts 3
# gives app_web: image example/web; mounts volume:shop-data:/data(isExternal)
