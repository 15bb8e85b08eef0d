# A web server, its migration and its database.
name: shop
x-app: &app
  image: shop/app:1
  environment: {DB_HOST: db, DB_PASSWORD: not-in-the-job}
services:
  web:
    <<: *app
    deploy: {replicas: 2}
    expose: [8000]
    healthcheck: {test: [CMD, /app/ready], interval: 2s}
    depends_on:
      migrate: {condition: service_completed_successfully}
  migrate:
    <<: *app
    depends_on: [db]
  db:
    image: postgres:17
    volumes: ["data:/var/lib/postgresql/data"]
volumes:
  data:
