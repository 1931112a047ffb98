services:
  web: {image: example/web, depends_on: [db], links: [cache]}
  db: {image: postgres, profiles: [data]}
  cache: {image: redis, profiles: [data]}
# refuses 2: services.web.depends_on[0]: there is no service db, or its profile is not enabled
# refuses 2: services.web.links[0]: there is no service cache, or its profile is not enabled
