// A webhook endpoint on @supabase/stripe-sync-engine, which copies Stripe's objects into PostgreSQL. It knows nothing
// of inboxd. The package finds its migrations only if it is loaded as CommonJS.
//
//   DATABASE_URL=… SECRET=whsec_… PORT=3000 SECONDS_AHEAD=0 node stripe-sync.cjs
//
// The program prints "listening", and then the error of each request that it rejects.
const { runMigrations, StripeSync } = require('@supabase/stripe-sync-engine')
const express = require('express')

const { DATABASE_URL, SECRET, PORT, SECONDS_AHEAD } = process.env
const now = Date.now
Date.now = () => now() + 1000 * SECONDS_AHEAD

const sync = new StripeSync({
  poolConfig: { connectionString: DATABASE_URL, max: 4 },
  stripeSecretKey: 'unused',
  stripeWebhookSecret: SECRET
})
sync.stripe = { webhooks: sync.stripe.webhooks } // an event that needs Stripe's API fails without a request

const app = express()
app.post('/webhooks/stripe', express.raw({ type: () => true }), async (req, res) => {
  try {
    await sync.processWebhook(req.body, req.get('stripe-signature'))
    res.json({ received: true })
  } catch (error) {
    console.log(error.message)
    res.status(400).send(error.message)
  }
})

runMigrations({ databaseUrl: DATABASE_URL, schema: 'stripe', logger: console }).then(() =>
  app.listen(PORT, '127.0.0.1', error => console.log(error ?? 'listening'))
)
