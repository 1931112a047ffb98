# Begun from a template for developers, who want a terminal and see changes at once.
services:
  frontend:
    build:
      context: frontend
      target: development
    image: registry.example.org/notes/frontend:latest
    stdin_open: true
    ports:
      - 3000:3000
    volumes:
      - /usr/src/app/node_modules
    develop:
      watch:
        - action: sync
          path: ./frontend
          target: /usr/src/app
          ignore: [node_modules/]
    depends_on:
      - backend
    networks: [react-express]
  backend:
    image: registry.example.org/notes/backend:latest
    command: npm run start
    environment:
      - CHOKIDAR_USEPOLLING=true
    networks:
      - express-mongo
      - react-express
    expose: [3000]
  mongo:
    image: mongo:7
    restart: always
    networks: [express-mongo]
    volumes:
      - mongo_data:/data/db
networks:
  react-express:
  express-mongo:
volumes:
  mongo_data:
# gives app_backend: image registry.example.org/notes/backend:latest; args npm run start; env CHOKIDAR_USEPOLLING=true; networks app_express-mongo
#    app_react-express
# gives app_frontend: image registry.example.org/notes/frontend:latest; dependsOn app_backend:started; mounts volume::/usr/src/app/node_modules;
#    openStdin; ports *:3000->3000/tcp; networks app_react-express
# gives app_mongo: image mongo:7; mounts volume:app_mongo_data:/data/db; networks app_express-mongo
# gives network app_express-mongo
# gives network app_react-express
# warns 13: services.frontend.develop: this has no effect: it is only for development
