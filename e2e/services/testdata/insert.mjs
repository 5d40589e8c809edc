// Writes the event in EVENT_FILE with the manual's code.
import { readFileSync } from "node:fs";
import mysql from "mysql2/promise";
import pg from "pg";

const url = process.env.DATABASE_URL;
const event = JSON.parse(readFileSync(process.env.EVENT_FILE));
const client = url.startsWith("mysql:") ? await mysql.createConnection(url) : new pg.Client(url);
const connection = client;
await client.connect();

// MANUAL

await client.end();
