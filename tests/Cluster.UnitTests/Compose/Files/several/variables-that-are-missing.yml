services:
  web:
    image: example/web:${TAG}
    user: $NOBODY
    command: serve --token ${TOKEN:?get one from the office} --price 5$
    hostname: ${HOST!}
# shell TAG=1
# warns 4: services.web.user: the variable NOBODY is not set: using an empty string
# refuses 5: services.web.command: the variable TOKEN is not set: get one from the office
# refuses 6: services.web.hostname: '${HOST!}' is not a variable: the name can be followed by }, :-, -, :?, ?, :+ and +
