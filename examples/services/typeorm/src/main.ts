import express from "express";
import { dataSource } from "./data-source.js";
import { handler } from "./inbox.js";
import { pay, requestReceipt } from "./orders.js";
import { settings } from "./settings.js";

await dataSource.initialize();

const app = express();
// The signature covers the raw bytes. The limit must be at least the body limit of the source.
app.use("/webhooks", express.raw({ type: () => true, limit: "1mb" }));
app.post("/webhooks/pay", handler("pay:", settings.PAY_SECRET, pay));
app.post("/webhooks/receipt", handler("receipt:", settings.RECEIPT_SECRET, requestReceipt));

app.listen(settings.PORT, "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`Listening on http://127.0.0.1:${settings.PORT}`);
});
