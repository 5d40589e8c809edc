// The guide gives an existing app the safe settings, and the page System lists the safeguards that are missing.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { handler, look, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('the guide connects an app before the secret exists, and sends it no made-up event', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  const source = { name: 'shopify', provider: 'shopify' }
  const plan = await inboxd.call('POST', '/connect', { source, url: app.url, dry_run: true })
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  await page.getByRole('button', { name: 'Shopify' }).click()
  await page.getByLabel('URL of your app').fill(app.url)
  await look(page, 'connect-form')
  await page.getByRole('button', { name: 'Connect', exact: true }).click()
  await page.getByText('Enter this URL at').waitFor()
  assert.match(await page.locator('main').innerText(), /Your app gets each event with a valid signature/)
  assert.doesNotMatch(await page.locator('main').innerText(), /sheet|variant|tenant|breaker|parked/i)
  await look(page, 'connect-summary')
  await page.getByText('Show the settings').click()
  for (const { reason } of plan.choices) await page.getByText(reason).waitFor()
  assert.deepEqual(await inboxd.call('GET', '/export'), plan.configuration)

  const secret = 'x7Rq2mVb9LtK4nWc'
  await page.getByRole('button', { name: 'Enter the secret…' }).click()
  await page.getByLabel('New secret').fill(secret)
  await page.getByRole('button', { name: 'Replace', exact: true }).click()
  await page.getByRole('button', { name: 'Ping' }).click()
  await page.getByText('Answered 200').waitFor()
  await look(page, 'connect-done')
  assert.equal(await page.getByRole('button', { name: 'Send a test event' }).count(), 0)

  // The page has the only copy of the path token.
  const body = '{"id": 1}'
  const headers = {
    'X-Shopify-Hmac-Sha256': createHmac('sha256', secret).update(body).digest('base64'),
    'X-Shopify-Webhook-Id': '1',
    'X-Shopify-Topic': 'orders/paid'
  }
  const url = (await page.locator('.field code').first().textContent()) ?? ''
  assert.equal((await fetch(url, { method: 'POST', headers, body })).status, 200)
  await until(() => app.received.some(r => r.body === body))

  await page.getByRole('link', { name: 'missing safeguards' }).click()
  const spool = page.getByRole('listitem').filter({ hasText: 'inboxd has no spool' })
  await spool.getByRole('button', { name: 'Show details' }).click()
  await spool.getByRole('button', { name: 'Accept' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Accept' }).click()
  await spool.getByRole('button', { name: 'Reopen' }).waitFor()
  await look(page, 'safeguards')
  const { items } = await inboxd.call('GET', '/safeguards')
  assert.deepEqual(
    items.map(f => `${f.kind} ${f.severity}`),
    ['no_spool note', 'no_alerts warning', 'no_heartbeat warning']
  )
})

test('the form begins with the app, and the URL has its parameter and the warning of decisions', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  await page.getByLabel('Find a provider').fill('mpesa')
  await page.getByRole('button', { name: 'M-Pesa' }).click()
  await page.locator('form input').first().fill(app.url)
  await page.getByRole('button', { name: 'Connect', exact: true }).click()
  await page.getByText('/in/payments?token=SECRET').waitFor()
  await page.getByRole('note').getByText('would accept every payment').waitFor()
})

test('a handler is shown with the host of its app, and with the whole cause', async t => {
  const inboxd = await start(t)
  const cause = 'the database of the shop is down, and this text is too long for one line of the overview'
  const app = await handler(t, () => [503, '', { 'Inbox-Reason': cause }])
  const host = new URL(app.url).host
  await shop(inboxd)
  const settings = { ordering: 'key', backoff_base: '1h' }
  await inboxd.call('POST', '/handlers', { name: 'stripe', url: app.url, sources: ['shop'], ...settings })
  for (let n = 0; n < 12; n++) await post(inboxd, { id: `m${n}`, type: 'paid', key: `k${n % 3}` })
  await until(async () => (await inboxd.call('GET', '/deliveries?status=FAILED')).items.length === 3)

  const page = await open(t, inboxd, { token: await inboxd.token('operate') })
  const line = page.locator('.findings').getByRole('listitem', { name: 'stripe' })
  await line.getByText(host).waitFor()
  await page.getByRole('list', { name: 'Handlers' }).getByText(host).waitFor()
  await line.locator('.problem').click()
  const problem = line.getByText(cause)
  assert.ok(await problem.evaluate(e => e.scrollWidth <= e.clientWidth && e.scrollHeight <= e.clientHeight + 1))
  await look(page, 'overview-host')
  await line.getByRole('button', { name: 'Retry all' }).click()
  const dialog = page.getByRole('dialog', { name: `Retry all at stripe (${host})?` })
  await dialog.getByText('This sends 3 deliveries').waitFor()
  await dialog.getByText('without a retry: 9 more').waitFor()
})
