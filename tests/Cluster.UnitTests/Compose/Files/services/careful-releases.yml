# Canary and blue-green updates. Steps are a list or one text.
services:
  api:
    image: example/api
    deploy: {update_config: {x-cluster-strategy: canary, x-cluster-steps: "10%,50%"}}
  shop:
    image: example/shop
    deploy: {update_config: {x-cluster-strategy: blue-green, x-cluster-pause: 10m}}
  web:
    image: example/web
    deploy: {update_config: {x-cluster-strategy: canary, x-cluster-steps: [1%, 20%, 100%]}}
# gives app_api: image example/api; update.strategy canary; update.steps 10 50
# gives app_shop: image example/shop; update.strategy bluegreen; update.pause 10m0s
# gives app_web: image example/web; update.strategy canary; update.steps 1 20 100
