// From an empty installation to a provider's first event, then what its source shows and what was refused.
import assert from 'node:assert/strict'
import { createHmac, timingSafeEqual } from 'node:crypto'
import { handler, look, lookAround, narrow, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

/** fromStripe posts an event as Stripe signs it, and returns the status. */
async function fromStripe(inboxd, source, secret, id) {
  const at = Math.floor(Date.now() / 1000)
  const body = JSON.stringify({ id, type: 'charge.refunded', data: { object: { id: 'ch_1' } } })
  const signature = createHmac('sha256', secret).update(`${at}.${body}`).digest('hex')
  const headers = { 'Stripe-Signature': `t=${at},v1=${signature}` }
  return (await fetch(`${inboxd.public}/in/${source}`, { method: 'POST', headers, body })).status
}

test('first run: a person clicks until the provider’s event has reached a handler', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  await page.getByRole('heading', { name: 'Connect a provider' }).waitFor()
  await look(page, 'first-run-1')

  await page.getByLabel('Find a provider').fill('strip')
  await page.getByRole('button', { name: 'Stripe' }).click()
  await page.getByLabel('Name').fill('shop')
  await page.getByLabel('Create only the source').check()
  await page.getByText('Stripe can’t reach this URL').waitFor()
  await page.getByRole('textbox', { name: 'Secret' }).fill('whsec_of_the_test_mode')
  await look(page, 'first-run-2')
  await page.getByRole('button', { name: 'Create the source' }).click()

  await page.getByLabel('For inboxd').check()
  await page.getByLabel('URL of your service').fill(service.url)
  await page.getByLabel('Name').fill('books')
  await page.getByRole('button', { name: 'Create the handler' }).click()
  const secret = (await page.locator('.once code').textContent()) ?? ''
  assert.match(secret, /^whsec_/)
  assert.deepEqual(
    (await inboxd.call('GET', '/safeguards')).items.filter(f => f.handler === 'books' && f.severity !== 'note'),
    []
  )
  await page.getByRole('button', { name: 'Ping' }).click()
  await page.getByText('Answered 200').waitFor()

  // The page's own lines verify what the service got.
  await page.getByText('Code that verifies a delivery').click()
  await page.getByLabel('Language').selectOption('Node.js')
  const lines = ((await page.locator('pre.code').textContent()) ?? '').replace(/^import.*\n/, '')
  const genuine = new Function('createHmac', 'timingSafeEqual', lines + '\nreturn genuine')(createHmac, timingSafeEqual)
  const ping = service.received[0]
  assert.equal(genuine(secret, ping.headers, Buffer.from(ping.body)), true)
  assert.equal(genuine(secret, ping.headers, Buffer.from(ping.body + ' ')), false)

  assert.equal(await page.getByRole('button', { name: 'Send a test event' }).count(), 0)

  // The secret is that of another mode: the commonest mistake of a first day.
  assert.equal(await fromStripe(inboxd, 'shop', 'whsec_live', 'evt_1'), 401)
  await page.getByText('The source’s secret isn’t the one that the provider signs with').waitFor()
  await look(page, 'first-run-4')
  await page.getByRole('button', { name: 'Replace the secret…' }).click()
  await page.getByLabel('New secret').fill('whsec_live')
  await look(page, 'replace-secret')
  await page.getByRole('button', { name: 'Replace', exact: true }).click()
  await page.getByRole('button', { name: 'Verify again' }).click()
  await page.getByRole('button', { name: 'Accept 1…' }).click()
  await page.getByRole('dialog').getByText('overwrite newer states').waitFor()
  await page.getByRole('button', { name: 'Accept 1', exact: true }).click()
  await page.getByRole('link', { name: 'charge.refunded' }).waitFor()
  await until(() => service.received.some(r => r.headers['inbox-message-id'] === 'evt_1'))
  assert.equal(await fromStripe(inboxd, 'shop', 'whsec_live', 'evt_2'), 200)

  // What is shown once is nowhere else.
  const kept = await page.evaluate(() => location.href + JSON.stringify({ ...localStorage, ...sessionStorage }))
  assert.ok(!kept.includes(secret) && !kept.includes('whsec_'), kept)
  await page.reload()
  await page.getByText('books', { exact: true }).waitFor()
  assert.equal(await page.getByText(secret).count(), 0)
  await page.getByRole('button', { name: 'Use the existing handlers' }).click()
  await page.getByRole('link', { name: 'Open the message' }).click()
  await page.waitForURL(/messages\/\d+/)
})

test('the set-up works without a secret and without a service', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/start', size: narrow, theme: 'dark' })
  await page.getByLabel('Find a provider').fill('github')
  await page.getByRole('button', { name: 'GitHub' }).click()
  await page.getByLabel('Create a mock').check()
  await page.getByLabel('Create only the source').check()
  await page.getByRole('button', { name: 'Create the source' }).click()
  await page.getByRole('button', { name: 'Skip this step' }).click()
  await page.getByRole('button', { name: 'Send a test event' }).click()
  await page.getByText('Unrouted').first().waitFor()
  await look(page, 'first-run-narrow-dark')
})

test('the set-up shows the secret URL of a source without a handler', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/start' })
  await page.getByLabel('Find a provider').fill('adyen')
  await page.getByRole('button', { name: 'Adyen' }).click()
  await page.getByLabel('Create a mock').check()
  await page.getByLabel('Create only the source').check()
  await page.getByRole('button', { name: 'Create the source' }).click()
  await page.getByText('Its secret token is shown only once.').waitFor()
  await page.getByText(/\/in\/adyen\/[A-Z2-7]{26}/).waitFor()
})

test('the set-up shows why inboxd can’t read an outbox or a queue', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/start' })
  await page.getByRole('button', { name: 'Through its outbox' }).click()
  await page.getByLabel('URL of its database').fill('postgres://127.0.0.1:1/none')
  await page.getByRole('button', { name: 'Create the source' }).click()
  await page.getByRole('button', { name: 'Skip this step' }).click()
  await page.locator('.watch .trouble', { hasText: 'outbox' }).waitFor()
  await look(page, 'first-run-outbox')
  await page.goto('/console/start')
  await page.getByLabel('Find a provider').fill('no such vendor')
  await page.getByRole('button', { name: 'Any sender' }).click()
  await page.getByLabel('Request format').fill('{')
  await page.getByRole('textbox', { name: 'Secret' }).fill('shared')
  await page.getByLabel('Create only the source').check()
  await page.getByRole('button', { name: 'Create the source' }).click()
  await page.getByText('The settings aren’t valid JSON').waitFor()
})

test('a source is shown, changed and deleted', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'stripe', secrets: ['whsec_1'] })
  await inboxd.call('POST', '/sources', {
    name: 'orders',
    provider: 'outbox',
    secrets: ['postgres://127.0.0.1:1/none']
  })
  await inboxd.call('POST', '/handlers', { name: 'books', url: 'http://127.0.0.1:1', sources: ['shop'], paused: true })
  const admin = await inboxd.token('admin')
  const allow = /status of 404.*\/sources\/shop(\/gaps)?$/ // pages go on asking for it when it is deleted
  const page = await open(t, inboxd, { token: admin, at: '/sources', allow })
  await page.getByText('nothing yet').first().waitFor()
  await look(page, 'sources')
  await page.getByRole('link', { name: 'shop' }).click()

  await page.getByRole('button', { name: 'Send a test event…' }).click()
  await page.getByText('books may receive it like a real event').waitFor()
  await page.getByRole('button', { name: 'Send it' }).click()
  await page.getByText(/The test event is message \d+/).waitFor()
  await page.getByRole('tab', { name: 'Settings' }).click()

  const setting = word => page.locator('.settings > div', { hasText: word }).locator('dd')
  assert.equal(await setting('Maximum body size').textContent(), '4.0 MiB default')
  assert.equal(await setting('Response deadline').textContent(), '5s default')
  await inboxd.call('PATCH', '/sources/shop', { answer_deadline: '8s' })

  await page.getByRole('button', { name: 'Change…' }).click()
  await page.getByLabel('Silent after').fill('12h')
  await inboxd.call('PATCH', '/sources/shop', { rate_limit: 77 }) // a colleague
  await until(async () => (await page.getByLabel('Rate limit').inputValue()) === '77')
  await page.getByLabel('Ignore unrouted').fill('ping\nsetup.*')
  await page.getByLabel('Allowed networks').fill('127.0.0.0/8')
  const changes = page.getByRole('row')
  await changes.filter({ hasText: 'Silent after' }).filter({ hasText: 'never' }).filter({ hasText: '12h' }).waitFor()
  await look(page, 'source-change')
  await page.getByRole('button', { name: 'Save 3 changes' }).click()
  await page.getByRole('button', { name: 'Change…' }).waitFor()
  const changed = await inboxd.call('GET', '/sources/shop')
  assert.deepEqual([changed.silent_after, changed.access.networks, changed.rate_limit], ['12h', ['127.0.0.0/8'], 77])
  assert.deepEqual(changed.ignore_unrouted, ['ping', 'setup.*'])
  assert.equal(await setting('Response deadline').textContent(), '5s lowered from 8s')
  assert.equal(await setting('Burst').textContent(), '77 requests default')

  await page.getByRole('button', { name: 'Replace…' }).click()
  await page.getByLabel('New secret').fill('whsec_2')
  await page.getByRole('button', { name: 'Replace', exact: true }).click()
  await page.getByRole('button', { name: 'Retire…' }).first().waitFor()
  for (const secret of ['whsec_1', 'whsec_2']) assert.equal(await fromStripe(inboxd, 'shop', secret, secret), 200)

  await page.getByRole('button', { name: 'Add a path token…' }).click()
  await page.getByRole('button', { name: 'Change the URL' }).click()
  const url = (await page.locator('.once code').textContent()) ?? ''
  assert.equal(await fromStripe(inboxd, url.split('/in/')[1], 'whsec_2', 'evt_3'), 200)
  assert.equal(await fromStripe(inboxd, 'shop', 'whsec_2', 'evt_4'), 404)
  await lookAround(page, 'source')

  await page.getByRole('button', { name: 'Require a password…' }).click()
  await page.getByLabel('User').fill('stripe')
  await page.getByLabel('Password', { exact: true }).fill('of the test')
  await page.getByRole('button', { name: 'Change', exact: true }).click()
  await page.getByRole('button', { name: 'Change the password…' }).waitFor()
  assert.equal(await fromStripe(inboxd, url.split('/in/')[1], 'whsec_2', 'evt_5'), 401)
  await page.getByRole('button', { name: 'Change the path token…' }).click()
  await page.getByLabel('No token').check()
  await page.getByRole('button', { name: 'Change the URL' }).click()
  await page.getByRole('button', { name: 'Add a path token…' }).waitFor()

  // The role read gets no other buttons.
  const reader = await open(t, inboxd, { token: await inboxd.token('read'), at: '/sources/shop?tab=settings', allow })
  await reader.getByRole('heading', { name: 'Secrets', exact: true }).waitFor()
  assert.equal(await reader.getByRole('button', { name: /…$/ }).count(), 0)

  await page.getByRole('button', { name: 'Delete…' }).click()
  await page.getByLabel('Discard authentic requests').check()
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByRole('link', { name: 'orders' }).waitFor()
  assert.equal(await page.getByRole('link', { name: 'shop' }).count(), 0)
})

test('refused requests are explained, and accepted once the secret is right', async t => {
  const inboxd = await start(t)
  const admin = await inboxd.token('admin')
  const allow = /status of 404.*\/quarantine\/\d+$/ // an open row asks for its request again after the deletion
  const page = await open(t, inboxd, { token: admin, at: '/quarantine', allow })
  await page.getByRole('heading', { name: 'Nothing was refused' }).waitFor()
  await look(page, 'quarantine-empty')

  const hostile = '<img src=x onerror=alert(1)>' + 'x'.repeat(10_000)
  const newSecret = 'whsec_Rk7Qm2vTz9LpW4cYb8NdH3sJf6GaE1uX'
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'stripe', secrets: ['whsec_old'] })
  for (let n = 0; n < 3; n++) assert.equal(await fromStripe(inboxd, 'shop', newSecret, hostile.slice(0, 200) + n), 401)
  const headers = { 'Stripe-Signature': 't=1,v1=0', 'X-Odd': hostile.slice(0, 2000) }
  await fetch(inboxd.public + '/in/shop', {
    method: 'POST',
    headers,
    body: JSON.stringify({ id: hostile, url: 'javascript:alert(1)' })
  })
  // Refused requests are stored a moment later, and the first row must be the last of them.
  await until(async () => (await inboxd.call('GET', '/quarantine')).items.length === 4)
  await page.reload()

  const group = page.getByRole('region', { name: 'Signed with another secret, shop' })
  await group.getByRole('button', { name: 'Verify again' }).click()
  await group.getByText(/still refused/).waitFor()
  await page.locator('.fold-row').first().click()
  await page.getByText('X-Odd').waitFor()
  await lookAround(page, 'quarantine')

  await group.getByRole('button', { name: 'Replace the secret…' }).click()
  await page.locator('dialog[open] [name=secret]').fill(newSecret)
  await page.locator('dialog[open] [name=secret]').press('Enter')
  await group.getByText(/still refused/).waitFor({ state: 'detached' })
  await group.getByRole('button', { name: 'Verify again' }).click()
  await group.getByRole('button', { name: 'Accept 3…' }).click()
  await page.getByRole('button', { name: 'Accept 3', exact: true }).click()
  await until(async () => (await inboxd.call('GET', '/messages')).items.length === 3)

  // An operator deletes the rest; a reader can't.
  const reader = await open(t, inboxd, { token: await inboxd.token('read'), at: '/quarantine', theme: 'dark' })
  await reader.locator('.fold-row').first().waitFor()
  assert.equal(await reader.getByRole('button', { name: /…$|Verify again/ }).count(), 0)
  await look(reader, 'quarantine-dark')
  await page.getByRole('button', { name: 'Delete…' }).first().click()
  await page.getByRole('button', { name: /^Delete \d+$/ }).click()
  await page.getByRole('heading', { name: 'The quarantine is empty' }).waitFor()
})
