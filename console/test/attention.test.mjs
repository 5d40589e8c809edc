// Findings as a list of things to do: their order, their rows, and the repair of a broken order.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { post, secret, shop } from './shop.mjs'
import { lockClipboard, test } from './suite.mjs'

/** @typedef {import('./inboxd.mjs').Page} Page */

const type = 'customer.subscription.updated'

/** rowsOn returns the texts of each row's first line. */
const rowsOn = (/** @type {Page} */ page) =>
  page
    .locator('.findings .brief')
    .evaluateAll(lines =>
      lines.map(line => [...line.children].map(part => (part.querySelector('a') ?? part).textContent))
    )

/** withBrokenOrder returns an inboxd whose handler crm has accepted an event after a newer one. */
async function withBrokenOrder(/** @type {import('./inboxd.mjs').Test} */ t) {
  const inboxd = await start(t)
  let status = 422
  const crm = await handler(t, () => status)
  await shop(inboxd)
  const settings = { sources: ['shop'], ordering: 'key', permanent_statuses: [422] }
  await inboxd.call('POST', '/handlers', { name: 'crm', url: crm.url, ...settings })
  const deliveries = async (/** @type {string} */ of) => (await inboxd.call('GET', '/deliveries?status=' + of)).items

  await post(inboxd, { id: 'older', type, key: 'sub_57', body: { state: 'past_due' } })
  const late = await until(async () => (await deliveries('MANUAL_REQUIRED'))[0])
  await inboxd.call('POST', `/deliveries/${late.id}/discard`, { claim_seq: late.claim_seq, reason: 'later' })
  status = 200
  await post(inboxd, { id: 'newer', type, key: 'sub_57', body: { state: 'active' } })
  await until(async () => (await deliveries('DONE')).length === 1)

  await inboxd.call('POST', '/jobs', { action: 'replay', filter: { handler: 'crm', status: 'DISCARDED' } })
  await until(async () => {
    const { health } = await inboxd.call('GET', '/handlers/crm')
    return health.state === 'healthy' && health.findings.some(f => f.kind === 'order_broken')
  })
  return { inboxd, crm, late }
}

test('a broken order stands above the notes, lists the events of its repair, and is repaired on the handler’s page', async t => {
  const { inboxd, crm, late } = await withBrokenOrder(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  // A token for some sources and handlers gets no findings about the test's own database.
  const token = await inboxd.token('operate', { sources: ['shop', 'code'], handlers: ['crm'] })
  const page = await open(t, inboxd, { token })
  const row = page.getByRole('listitem', { name: 'crm' })
  await row.waitFor()
  const broken = ['To do', 'crm', 'Events came out of order', '1 message', 'Send the newer ones again']
  assert.deepEqual(await rowsOn(page), [broken])
  await page.getByRole('button', { name: 'Show 1 note' }).click()
  assert.deepEqual(await rowsOn(page), [broken, ['Note', 'code', 'The source has no handler', '', 'Show details']])

  await row.getByRole('button', { name: 'Events came out of order', expanded: false }).press('Enter')
  const { health } = await inboxd.call('GET', '/handlers/crm')
  assert.equal(await row.locator('.finding b').textContent(), health.findings[0].problem)
  await row.getByText('message ' + late.message).waitFor()
  await lookAround(page, 'attention-order')

  await row.getByRole('link', { name: 'crm' }).click()
  const waits = page.locator('header.top').getByText('To do')
  await waits.waitFor()
  await lookAround(page, 'attention-handler')
  await page.getByRole('button', { name: 'Send the newer ones again' }).click()
  await page.getByRole('dialog').getByText('This sends nothing').waitFor()
  const fact = page.getByRole('dialog').getByRole('checkbox', { name: type })
  assert.equal(await fact.isChecked(), false)
  assert.equal(await page.getByRole('dialog').locator('footer .primary').isDisabled(), true)
  await lookAround(page, 'attention-withheld')
  await fact.check()
  await page.getByRole('dialog').getByText('This sends 1 delivery').waitFor()
  for (const caveat of ['also on a state', 'subscribed again as another customer', 'skips known event IDs ignores'])
    await page.locator('dialog .caveats').getByText(caveat).waitFor()
  const events = page.getByRole('dialog').getByRole('region', { name: 'Events to send' })
  await events.getByRole('link', { name: 'newer' }).waitFor()
  assert.match(await events.innerText(), new RegExp(`^newer\\s+${type} of sub_57\\s*$`))
  assert.doesNotMatch(await page.getByRole('dialog').innerText(), /--|`|One repair may not be enough/)
  await lookAround(page, 'attention-repair')
  await page.getByRole('dialog').getByRole('button', { name: 'Send the newer ones again' }).click()
  await waits.waitFor({ state: 'detached' })
  await until(() => crm.received.length === 4)
  assert.match(crm.received[3].body, /active/)
})

test('a broken order is dismissed without a delivery', async t => {
  const { inboxd, crm } = await withBrokenOrder(t)
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/handlers/crm' })
  const waits = page.locator('header.top').getByText('To do')
  await waits.waitFor()
  await page.getByRole('button', { name: 'Events came out of order' }).click()
  await page.getByRole('button', { name: 'Dismiss' }).click()
  await page.locator('dialog .caveats').getByText('correct their objects in your app first').waitFor()
  await page.getByRole('dialog').getByRole('button', { name: 'Dismiss' }).click()
  await waits.waitFor({ state: 'detached' })
  assert.equal(crm.received.length, 3)
})

test('errors come first, no warning is folded, and a kind of a later release gets a usable row', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', url: (await handler(t)).url, sources: ['shop'] })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/jobs' })
  const action = (label, operation, path) => ({ label, operation, method: 'POST', path, command: 'inboxd ' + label })
  const ping = action('Ping', 'PingHandler', '/handlers/books/ping')
  const accept = action('This is intended', 'ChangeHandler', '/handlers/books')
  const finding = (severity, kind, problem, more) => ({ severity, kind, problem, effect: '', commands: [], ...more })
  const silent = Array.from({ length: 8 }, (_, n) => 'in' + n)
  const items = [
    finding('note', 'source_without_handler', 'It has no handler.', { source: 'shop' }),
    ...silent.map(source => finding('warning', 'source_silent', 'It is silent.', { source })),
    finding('error', 'deliveries_parked', '7 deliveries are parked.', {
      handler: 'tax',
      count: { count: 5000, at_least: true }
    }),
    finding('error', 'constructor', 'The handler books says <b>message 1</b>.', {
      handler: 'books',
      effect: 'Nothing gets through.',
      commands: [ping.command],
      actions: [accept, ping]
    })
  ]
  await page.route('**/api/v1/findings', route => route.fulfill({ json: { items } }))
  await page.goto('/console/')
  const unknown = page.getByRole('listitem', { name: 'books' })
  await unknown.waitFor()
  assert.deepEqual(await rowsOn(page), [
    ['Error', 'tax', 'Deliveries are parked', '5,000+ deliveries', 'Show details'],
    ['Error', 'books', 'The handler books says <b>message 1</b>.', '', 'Ping'],
    ...silent.map(source => ['Warning', source, 'The source is silent', '', 'Show details'])
  ])

  await unknown.getByRole('button', { name: 'Ping' }).click()
  await unknown.getByText('Ping succeeded').waitFor()
  await unknown.getByRole('button', { expanded: false }).click()
  await unknown.getByText('Nothing gets through.').waitFor()
  await unknown.getByRole('button', { name: 'This is intended' }).waitFor()
  await lookAround(page, 'attention-unknown')
})

test('the row of a source without a handler leads to the form, and not to ignoring its messages', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  for (const id of ['one', 'two']) await post(inboxd, { id, type })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/shop' })
  await page.getByText('2 messages', { exact: true }).waitFor()
  assert.deepEqual(await rowsOn(page), [['Warning', 'Messages reached no handler+1 more', '2 messages', 'Add an app']])
  await page.locator('.findings .cause').getByText('2 messages of the source shop reached no handler').waitFor()
  await page.locator('.findings').getByRole('link', { name: 'Add an app' }).click()
  await page.waitForURL('**/console/handlers?new=1&source=shop')
})

test('an app that gets every event twice is a thing to do', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const { url } = await handler(t)
  for (const name of ['books', 'ledger']) await inboxd.call('POST', '/handlers', { name, url, sources: ['shop'] })
  const token = await inboxd.token('read', { sources: ['shop'], handlers: ['books', 'ledger'] })
  const page = await open(t, inboxd, { token })
  await page.getByRole('button', { name: 'Messages arrive twice' }).first().waitFor()
  assert.equal(await page.getByText('Nothing needs attention').count(), 0)
})

test('the repair of a large broken order copies every id, and says that a second one may be needed', async t => {
  const { inboxd } = await withBrokenOrder(t)
  const ids = Array.from({ length: 120 }, (_, n) => 'evt_' + n)
  for (const id of ids) await post(inboxd, { id, type, key: id })
  const { items } = await inboxd.call('GET', '/messages?source=shop&limit=500')
  const messages = ids.map(id => items.find(m => m.message_id === id).id)
  const hint = 'One repair may not be enough.'
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/handlers/crm' })
  const plan = { deliveries: 121, groups: [], messages: [...messages, '999999999999'], hint }
  await page.route('**/api/v1/jobs', route => route.fulfill({ json: plan }))

  await page.getByRole('button', { name: 'Send the newer ones again' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText(hint).waitFor()
  await dialog.getByText('1 more event can’t be shown').waitFor()
  await lookAround(page, 'attention-repair-large')

  await lockClipboard(t)
  await dialog.getByRole('button', { name: 'Copy 120 IDs' }).click()
  await until(async () => (await page.evaluate(() => navigator.clipboard.readText())) === ids.join('\n'))
})

test('the states that the provider has swapped are sent only if their type is ticked', async t => {
  const { inboxd } = await withBrokenOrder(t)
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/handlers/crm' })
  const withheld = [{ message_type: type, reason: 'swapped', detail: 'it is so', count: 2, messages: ['1', '2'] }]
  await page.route('**/api/v1/jobs', route => {
    const isNamed = route.request().postDataJSON().filter.message_type === type
    return route.fulfill({ json: { groups: [], ...(isNamed ? { deliveries: 2 } : { deliveries: 0, withheld }) } })
  })

  await page.getByRole('button', { name: 'Send the newer ones again' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('This sends nothing').waitFor()
  await dialog.getByRole('checkbox', { name: type }).check()
  await dialog.getByText('This sends 2 deliveries').waitFor()
})

test('a row names its cause', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const { url } = await handler(t, () => 503)
  await inboxd.call('POST', '/handlers', { name: 'crm', url, sources: ['shop'], breaker_failures: 2 })
  for (const id of ['one', 'two', 'three']) await post(inboxd, { id, type })
  await until(async () => (await inboxd.call('GET', '/handlers/crm')).health.findings[0]?.kind === 'breaker_open')

  const page = await open(t, inboxd, { token: await inboxd.token('read') })
  for (const at of ['/', '/handlers/crm']) {
    await page.goto('/console' + at)
    const title = page.locator('.problem', { hasText: 'answered 503' })
    assert.match(await title.innerText(), /^Deliveries are failing\s+answered 503$/)
    await lookAround(page, at === '/' ? 'cause-overview' : 'cause-handler')
  }
})

test('the row of a wrong secret leads to the secret, and then to verifying again', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'crm', url: app.url, sources: ['shop'] })
  await inboxd.call('POST', '/sources/shop/secrets/rotate', { secret: 'Zq3kT8vN1xLm5RbW7cYd2HfJ', overlap: '0s' })
  await until(() =>
    post(inboxd, { id: 'one', type }).then(
      () => false,
      () => true
    )
  )
  for (let n = 0; n < 12; n++) await assert.rejects(post(inboxd, { id: 'm' + n, type }))

  const operator = await open(t, inboxd, { token: await inboxd.token('operate') })
  const refused = operator.getByRole('listitem', { name: 'shop: Requests were refused' })
  await refused.locator('.problem').waitFor()
  assert.match(await refused.locator('.problem').innerText(), /signed with another secret/)
  await refused.getByRole('link', { name: 'Show the secrets' }).click()
  await operator.getByRole('region', { name: 'Secrets' }).waitFor()

  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  const replace = page.getByRole('button', { name: 'Replace the secret…' })
  await replace.waitFor()
  await lookAround(page, 'secret-row')
  await page.goto('/console/sources/shop')
  await page.locator('.findings').getByRole('button', { name: 'Replace the secret…' }).waitFor()
  await replace.click()
  await page.getByLabel('New secret').fill(secret)
  await lookAround(page, 'secret-dialog')
  await page.getByRole('button', { name: 'Replace', exact: true }).click()
  await page.locator('.next').getByRole('button', { name: 'Verify again' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Verify again' }).click()
  await until(() => app.received.some(r => r.headers['inbox-message-id'] === 'm11'))
})

test('a source that would accept some refused requests leads to verifying again, despite a later refusal', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/jobs' })
  const command = 'inboxd quarantine verify --source shop'
  const request = { method: 'POST', path: '/quarantine/verify', body: { filter: { source: 'shop' } } }
  const actions = [{ label: 'Verify again', operation: 'VerifyQuarantine', ...request, command }]
  const about = { source: 'shop', problem: 'It is wrong.', effect: '', actions }
  const commands = ['inboxd sources secrets add shop --secret-file -', command]
  const items = [
    { ...about, severity: 'error', kind: 'source_refusing', cause: 'signature_mismatch', needs: 'secret', commands },
    { ...about, severity: 'warning', kind: 'requests_acceptable', commands: [command] }
  ]
  const source = { ...(await inboxd.call('GET', '/sources/shop')), health: { state: 'failing', findings: items } }
  await page.route('**/api/v1/findings', route => route.fulfill({ json: { items } }))
  await page.route('**/api/v1/sources/shop', route => route.fulfill({ json: source }))

  for (const at of ['/', '/sources/shop']) {
    await page.goto('/console' + at)
    const next = page.locator('.next > .primary').first()
    assert.equal(await next.textContent(), 'Verify again')
    await next.click()
    await page.getByRole('dialog').getByText('No request matches.').waitFor()
    assert.doesNotMatch(await page.getByRole('dialog').innerText(), /stay refused/)
  }
})
