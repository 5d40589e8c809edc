import { readFile } from "node:fs/promises";
import type { MigrationInterface, QueryRunner } from "typeorm";

export class Inboxd1798675200000 implements MigrationInterface {
  async up(queryRunner: QueryRunner): Promise<void> {
    for (const file of ["receiver.sql", "outbox.sql"]) {
      const sql = await readFile(new URL(`../../sql/${file}`, import.meta.url), "utf8");
      // mysql2 accepts one statement per query.
      for (const statement of sql.split(/;$/m).filter((text) => text.trim())) {
        await queryRunner.query(statement);
      }
    }
  }

  async down(queryRunner: QueryRunner): Promise<void> {
    await queryRunner.query("DROP TABLE inbox_seen, outbox_task, outbox_relay");
  }
}
