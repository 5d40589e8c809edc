import type { MigrationInterface, QueryRunner } from "typeorm";

export class Orders1798675200001 implements MigrationInterface {
  async up(queryRunner: QueryRunner): Promise<void> {
    await queryRunner.query(`
      CREATE TABLE orders (
        id       int         NOT NULL AUTO_INCREMENT PRIMARY KEY,
        status   varchar(20) NOT NULL,
        note     mediumtext  NOT NULL,
        receipts int         NOT NULL
      ) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4`);
    await queryRunner.query("INSERT INTO orders (status, note, receipts) VALUES ('NEW', '', 0)");
  }

  async down(queryRunner: QueryRunner): Promise<void> {
    await queryRunner.query("DROP TABLE orders");
  }
}
