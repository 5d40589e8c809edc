import { z } from "zod";

export const settings = z
  .object({
    ORDERS_DATABASE_URL: z.string(),
    PAY_SECRET: z.string(),
    RECEIPT_SECRET: z.string(),
    PORT: z.coerce.number(),
  })
  .parse(process.env);
