# The nodes answer for these names.
services:
  web:
    image: example/web
    x-cluster-routes:
      - shop.example.org,sticky
      - {route: example.org/api, port: 8080, strip: true, allow: [10.0.0.0/8, "::1"]}
# gives app_web: image example/web; routes shop.example.org,sticky example.org/api,port=8080,strip,allow=10.0.0.0/8,allow=::1
