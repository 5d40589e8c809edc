// Serves the manual's receiver. VARIANT selects a setting of the driver.
import express from "express";
import mysql from "mysql2/promise";
import pg from "pg";

const { DATABASE_URL: url, SECRET: secret, PORT: port, VARIANT: variant } = process.env;
if (variant === "bigint") pg.types.setTypeParser(pg.types.builtins.INT8, BigInt);
const isMySQL = url.startsWith("mysql:");
const pool = isMySQL ? mysql.createPool(url) : new pg.Pool({ connectionString: url });
const app = express();

async function takeFromStock(client, note) {
    await client.query(`UPDATE stock SET taken = taken + 1, note = ${isMySQL ? "?" : "$1"}`, [JSON.stringify(note)]);
    if (note === "fail") throw new Error("the work fails");
}

// MANUAL

app.listen(port, "127.0.0.1");
