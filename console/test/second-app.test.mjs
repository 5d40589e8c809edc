// A handler that is created in the console has the same defaults as any other.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { handler, lookAround, open, start, twoScreens, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const secret = 'whsec_x7Rq2mVb9LtK4nWcZ3pHd8Yf'
const screens = [{ ...twoScreens[0], size: { width: 1280, height: 900 } }, twoScreens[1]]

const connectStripe = (inboxd, url) =>
  inboxd.call('POST', '/connect', { source: { name: 'stripe', provider: 'stripe', secrets: [secret] }, url })

async function fromStripe(inboxd, type, payment) {
  const at = Math.floor(Date.now() / 1000)
  const object = { id: payment, object: type.split('.')[0] }
  const body = JSON.stringify({ id: `evt_${payment}_${type}`, type, data: { object } })
  const signature = createHmac('sha256', secret).update(`${at}.${body}`).digest('hex')
  const headers = { 'Stripe-Signature': `t=${at},v1=${signature}` }
  assert.equal((await fetch(inboxd.public + '/in/stripe', { method: 'POST', headers, body })).status, 200)
}

/** findings returns what doctor --production reports about handlers, such as "books sent_twice warning". */
async function findings(inboxd) {
  Object.assign(inboxd.env, { INBOXD_API: inboxd.url, INBOXD_TOKEN: await inboxd.token('read') })
  // The tests' installation has no spool and no alerts, so the command exits with 1.
  const printed = await inboxd.run('doctor', '--production', '--json').catch(error => error.stdout)
  return JSON.parse(printed)
    .items.filter(f => f.handler)
    .map(f => `${f.handler} ${f.kind} ${f.severity}`)
}

/** fill answers the form's first questions. */
async function fill(page, writtenFor, name, url) {
  await page.getByRole('radio', { name: writtenFor }).check()
  await page.getByLabel('Name').fill(name)
  if (url === undefined) await page.getByLabel('Pull handler').check()
  else await page.getByLabel('URL').first().fill(url)
}

/** create submits the form, and returns the text of the result. */
async function create(page) {
  await page.getByRole('button', { name: 'Create', exact: true }).click()
  await page.getByRole('heading', { name: 'was created' }).waitFor()
  return await page.locator('main').innerText()
}

/** settings returns a handler's exported settings, without its name and URL. */
async function settings(inboxd, wanted) {
  const { name, url, ...rest } = (await inboxd.call('GET', '/export')).handlers.find(h => h.name === wanted)
  return rest
}

test('a second app is added in both ways, passes doctor, and keeps the order through an outage', async t => {
  const inboxd = await start(t)
  let down = false
  async function app() {
    const accepted = []
    const server = await handler(t, request => {
      if (down) return 503
      accepted.push(JSON.parse(request.body))
      return 200
    })
    return { ...server, accepted }
  }
  const [first, books, mail] = [await handler(t), await app(), await app()]
  await connectStripe(inboxd, first.url)
  for (const type of ['payment_intent.created', 'checkout.session.completed']) await fromStripe(inboxd, type, 'old')
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/stripe' })
  const created = []
  page.on(
    'request',
    r => r.method() !== 'GET' && /\/handlers(\/(books|mail))?$/.test(r.url()) && created.push(r.method())
  )

  await page.getByRole('link', { name: 'Add an app' }).waitFor()
  await lookAround(page, 'add-app-button', screens)
  await page.getByRole('link', { name: 'Add an app' }).click()
  await fill(page, 'For the provider', 'books', books.url)
  await page.getByText('2 matched').waitFor()
  await lookAround(page, 'add-app', screens)
  const forProvider = await create(page)
  assert.match(forProvider, /with a valid signature.* keep their order of arrival/s)
  assert.doesNotMatch(forProvider, /Stripe Issuing/, 'the source has had no such request')
  assert.doesNotMatch(forProvider, /every type of event|lacks/)
  await lookAround(page, 'add-app-result', screens)
  assert.deepEqual(await settings(inboxd, 'books'), await settings(inboxd, 'stripe'))

  await page.goto('/console/handlers')
  await page.getByRole('link', { name: 'Create a handler' }).click()
  const source = page.getByRole('checkbox', { name: 'stripe' })
  const ticked = page.getByRole('group', { name: 'Sources' }).locator(':checked')
  await source.waitFor()
  assert.equal(await ticked.count(), 0)
  await lookAround(page, 'create-handler-empty', screens)
  await page.getByLabel('all, including').check()
  await page.getByLabel('all, including').uncheck()
  await source.waitFor()
  assert.equal(await ticked.count(), 0)
  assert.ok(await page.getByRole('button', { name: 'Create', exact: true }).isDisabled())
  await fill(page, 'For inboxd', 'mail', mail.url)
  await source.check()
  await page.getByRole('checkbox', { name: 'checkout.session.completed' }).check()
  const patterns = page.getByLabel('Message types')
  assert.equal(await patterns.inputValue(), 'checkout.session.completed')
  await patterns.fill('checkout.session.completed\npayment_intent.*')
  await page.getByText('2 matched').waitFor()
  await lookAround(page, 'create-handler', screens)
  const forInboxd = await create(page)
  assert.match(forInboxd, /with inboxd's signature.* keep their order of arrival/s)
  assert.doesNotMatch(forInboxd, /Warning/)
  await lookAround(page, 'create-handler-result', screens)
  const { as_provider, ...shared } = await settings(inboxd, 'stripe')
  const message_types = ['checkout.session.completed', 'payment_intent.*']
  assert.deepEqual(await settings(inboxd, 'mail'), { ...shared, message_types, check_answer: false })

  assert.deepEqual(created, ['POST', 'POST'], 'each handler has all its settings from the start')
  assert.deepEqual(await findings(inboxd), [])

  // Without ordering, each payment's last event would arrive while the others wait for their retry.
  const payments = ['pi_1', 'pi_2', 'pi_3', 'pi_4', 'pi_5']
  const types = ['payment_intent.created', 'payment_intent.processing', 'payment_intent.succeeded']
  down = true
  for (const type of types.slice(0, 2)) for (const payment of payments) await fromStripe(inboxd, type, payment)
  await until(() => books.received.length >= payments.length && mail.received.length >= payments.length)
  down = false
  for (const payment of payments) await fromStripe(inboxd, types[2], payment)
  for (const { accepted } of [books, mail]) {
    await until(() => accepted.length >= payments.length * types.length)
    for (const payment of payments)
      assert.deepEqual(
        accepted.filter(e => e.data.object.id === payment).map(e => e.type),
        types
      )
  }
  assert.ok(books.received.every(r => r.headers['stripe-signature']))
})

test('handlers that connect can’t create get the defaults that fit them', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await connectStripe(inboxd, app.url)
  await inboxd.call('POST', '/sources', { name: 'alipay', provider: 'alipay', mock: true })
  await inboxd.call('POST', '/sources', {
    name: 'bare',
    provider: 'hmac',
    secrets: [secret],
    settings: { signature: { in: 'header:X-Signature' }, message_id: ['{json:id}'] }
  })
  await inboxd.call('POST', '/sources', {
    name: 'orders',
    provider: 'outbox',
    secrets: ['postgres://127.0.0.1:1/none']
  })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow: /status of 409/ })
  async function begin(writtenFor, name, url, ...sources) {
    await page.goto('/console/handlers?new=1')
    await fill(page, writtenFor, name, url)
    for (const source of sources) await page.getByRole('checkbox', { name: source, exact: true }).check()
  }

  await begin('For inboxd', 'worker', undefined, 'stripe')
  await create(page)
  assert.deepEqual(await settings(inboxd, 'worker'), {
    pull: true,
    sources: ['stripe'],
    concurrency: 10,
    max_concurrency: 0,
    ordering: 'auto',
    when_parked: 'skip',
    // Without these, an invoice that the workers reject would block the checkout that they need for it.
    pass_rejected: true,
    pass_after: '5s',
    breaker_failures: 0,
    keep_answers: false,
    check_answer: false,
    body_form: 'provider'
  })

  await begin('For inboxd', 'mixed', app.url, 'bare', 'orders', 'stripe', 'alipay')
  await create(page)
  const mixed = await settings(inboxd, 'mixed')
  assert.deepEqual([mixed.ordering, mixed.as_provider, mixed.check_answer], ['auto', undefined, false])

  await begin('For the provider', 'till', app.url, 'alipay')
  await create(page)
  assert.equal((await settings(inboxd, 'till')).check_answer, true)

  await begin('For inboxd', 'relay', app.url, 'orders')
  assert.match(await create(page), /Related events keep their order of arrival\./)

  await begin('For inboxd', 'everything', app.url)
  await page.getByLabel('all, including').check()
  assert.match(await create(page), /stripe: Related events keep their order.*bare: Events may arrive in any order/s)

  await begin('For inboxd', 'relay', app.url, 'stripe')
  await page.getByRole('button', { name: 'Create', exact: true }).click()
  await page.getByText('The name is taken').waitFor()
  await page.getByLabel('Name').fill('plain')
  assert.match(await create(page), /unless one keeps failing/)
})

test('Connect a provider offers to add an app to a source that exists, and a limited admin can add it', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await connectStripe(inboxd, app.url)
  await shop(inboxd)
  const token = await inboxd.token('admin', { sources: ['stripe*'], handlers: ['team-*'] })
  const page = await open(t, inboxd, { token, at: '/start' })
  await page.getByRole('button', { name: 'Stripe' }).click()
  await page.getByText('A second app can share one that exists').waitFor()
  await lookAround(page, 'connect-existing', screens)
  await page.getByLabel('Name').fill('stripe')
  await page.getByText('The source stripe exists').waitFor()
  assert.ok(await page.getByRole('button', { name: 'Connect', exact: true }).isDisabled())
  await lookAround(page, 'connect-taken', screens)
  await page.getByRole('link', { name: 'Add an app to stripe' }).click()
  await fill(page, 'For inboxd', 'team-mail', app.url + 'mail')
  assert.doesNotMatch(await create(page), /Warning/)
  assert.deepEqual(await findings(inboxd), [])

  const operator = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/sources/stripe' })
  await operator.locator('.figures').getByRole('link', { name: 'team-mail' }).waitFor()
  const sendTest = operator.getByRole('button', { name: 'Send a test event' })
  assert.equal(await sendTest.count(), 0, 'an app would take it for the provider’s, so it needs an admin')
  assert.equal(await operator.getByRole('link', { name: 'Add an app' }).count(), 0)
})

test('a handler’s changes omit the source of the same name', async t => {
  const inboxd = await start(t)
  await connectStripe(inboxd, (await handler(t)).url)
  await inboxd.call('POST', '/handlers/stripe/pause', {})
  for (let n = 0; n < 12; n++) await inboxd.call('PATCH', '/sources/stripe', { enabled: n % 2 === 1 })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/stripe?tab=settings' })
  const verbs = page.locator('.changes summary b')
  await verbs.first().waitFor()
  assert.deepEqual(await verbs.allTextContents(), ['Paused', 'Created'])
})

test('a usual message type stays on one line at 1280 pixels', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  const type = 'checkout.session.completed'
  await shop(inboxd, 'stripe-payments')
  for (const name of ['stripe-payments', 'bookkeeping', 'fulfilment'])
    await inboxd.call('POST', '/handlers', { name, url: app.url, sources: ['stripe-payments'] })
  await post(inboxd, { source: 'stripe-payments', id: 'evt_' + '1'.repeat(24), type, key: 'cs_test_' + 'a'.repeat(58) })
  await until(async () => (await inboxd.call('GET', '/deliveries?status=DONE')).items.length === 3)
  const job = await inboxd.call('POST', '/jobs', {
    action: 'replay',
    filter: { handler: 'bookkeeping', status: 'DONE' }
  })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), size: screens[0].size })
  const broken = []
  for (const at of ['messages', 'handlers?new=1&source=stripe-payments', 'jobs/' + job.id]) {
    await page.goto('/console/' + at)
    if (at.startsWith('handlers')) await page.getByText('Filter by content').click()
    const shown = page.locator('.list .main').getByText(type).first()
    const lines = await shown.evaluate(element => {
      const range = document.createRange()
      range.selectNodeContents(element)
      return range.getClientRects().length
    })
    if (lines !== 1) broken.push(at)
    await lookAround(page, 'type-' + at.replace(/\W.*/, ''), screens)
  }
  assert.deepEqual(broken, [])
})
