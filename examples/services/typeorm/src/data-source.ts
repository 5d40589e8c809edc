import { DataSource } from "typeorm";
import { Order, OutboxTask } from "./entities.js";
import { settings } from "./settings.js";

export const dataSource = new DataSource({
  type: "mysql",
  url: settings.ORDERS_DATABASE_URL,
  charset: "utf8mb4",
  entities: [Order, OutboxTask],
  migrations: [`${import.meta.dirname}/migrations/*.js`],
  migrationsRun: true,
});
