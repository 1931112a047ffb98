# People write names with capitals, underscores, digits and dashes.
services:
  Web_App: {image: example/web, hostname: web_1, links: [db-01]}
  db-01: {image: postgres, networks: {Back_End: {aliases: [DB, db.example.org]}, default: }, extra_hosts: ["my_host:10.0.0.1"]}
networks: {Back_End: }
volumes: {Data_1: , data.old: }
# gives app_Web_App: image example/web; dependsOn app_db-01:started; hostname web_1
# gives app_db-01: image postgres; hosts my_host:10.0.0.1; networks app_Back_End(aliases DB db.example.org) app_default
# gives network app_Back_End
