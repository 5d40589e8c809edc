import { Column, Entity, PrimaryGeneratedColumn } from "typeorm";

@Entity("orders")
export class Order {
  @PrimaryGeneratedColumn()
  id!: number;

  @Column("varchar", { length: 20 })
  status!: "NEW" | "PAID";

  @Column("mediumtext")
  note!: string;

  @Column("int")
  receipts!: number;
}

/** The columns that a service writes. `synchronize: false` keeps the table out of generated migrations. */
@Entity("outbox_task", { synchronize: false })
export class OutboxTask {
  @PrimaryGeneratedColumn({ type: "bigint" })
  id!: string;

  @Column("varchar", { name: "message_type" })
  messageType!: string;

  @Column("varchar", { name: "ordering_key", nullable: true })
  orderingKey!: string | null;

  @Column("longblob")
  body!: Buffer;
}
