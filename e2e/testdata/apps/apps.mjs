// Webhook endpoints as their vendors' manuals describe them. They know nothing of inboxd.
//
//   node apps.mjs '{"stripe": "whsec_…", …}'
//
// The program prints its port, and then the provider and the type of each event that it accepts.
import '@shopify/shopify-api/adapters/node'
import { createNodeMiddleware, Webhooks } from '@octokit/webhooks'
import { Paddle } from '@paddle/paddle-node-sdk'
import { ApiVersion, LogSeverity, shopifyApi } from '@shopify/shopify-api'
import bolt from '@slack/bolt'
import express from 'express'
import Stripe from 'stripe'
import { Webhook } from 'svix'
import twilio from 'twilio'

const secrets = JSON.parse(process.argv[2])
const raw = express.raw({ type: () => true })
const app = express()
const accept = (provider, type) => console.log(provider, type)

// Like Rails, the app refuses a request that a proxy has received for another host.
app.use((req, res, next) => (req.get('x-forwarded-host') ? res.status(403).send('Blocked host') : next()))

app.post('/stripe', raw, (req, res) => {
  accept('stripe', Stripe.webhooks.constructEvent(req.body, req.get('stripe-signature'), secrets.stripe).type)
  res.end()
})

const paddle = new Paddle('unused')
app.post('/paddle', raw, async (req, res) => {
  const event = await paddle.webhooks.unmarshal(req.body.toString(), secrets.paddle, req.get('paddle-signature'))
  accept('paddle', event.eventType)
  res.end()
})

app.post('/svix', raw, (req, res) => {
  new Webhook(secrets.svix).verify(req.body, req.headers)
  accept('svix', JSON.parse(req.body).type)
  res.end()
})

const shopify = shopifyApi({
  apiKey: 'unused',
  apiSecretKey: secrets.shopify,
  apiVersion: Object.values(ApiVersion).findLast(version => version !== 'unstable'),
  hostName: 'localhost',
  isEmbeddedApp: false,
  logger: { level: LogSeverity.Error }
})
app.post('/shopify', raw, async (req, res) => {
  const result = await shopify.webhooks.validate({ rawBody: req.body.toString(), rawRequest: req, rawResponse: res })
  if (!result.valid) throw new Error(JSON.stringify(result))
  accept('shopify', result.topic)
  res.end()
})

app.post('/slack', raw, (req, res) => {
  bolt.verifySlackRequest({
    signingSecret: secrets.slack,
    body: req.body.toString(),
    headers: {
      'x-slack-signature': req.get('x-slack-signature'),
      'x-slack-request-timestamp': Number(req.get('x-slack-request-timestamp'))
    }
  })
  accept('slack', JSON.parse(req.body).type)
  res.end()
})

// The middleware reconstructs the URL from the request.
app.post('/twilio', express.urlencoded({ extended: false }), twilio.webhook(secrets.twilio), (req, res) => {
  accept('twilio', `${req.body.MessageStatus ?? req.body.EventType} ${req.query.order ?? ''}`.trim())
  res.end()
})

const github = new Webhooks({ secret: secrets.github })
github.onAny(event => accept('github', event.name))
app.use(createNodeMiddleware(github, { path: '/github' }))

// Many apps show the error. Stripe's contains the request's signature.
app.use((error, _req, res, _next) => res.status(400).send(`${error.message.split('\n')[0]} ${error.header ?? ''}`))

const server = app.listen(0, '127.0.0.1', () => console.log(server.address().port))
