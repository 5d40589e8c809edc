// Findings as a list of things to do: their order, their rows, and the repair of a broken order.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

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

test('a broken order stands above the notes, names its event, and is repaired on the handler’s page', async t => {
  const { inboxd, crm, late } = await withBrokenOrder(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  // A token for some sources and handlers gets no findings about the test's own database.
  const token = await inboxd.token('operate', { sources: ['shop', 'code'], handlers: ['crm'] })
  const page = await open(t, inboxd, { token })
  const row = page.getByRole('listitem', { name: 'crm' })
  await row.waitFor()
  const broken = ['To do', 'crm', 'The order is broken', '1 message', 'Send the newer ones again']
  assert.deepEqual(await rowsOn(page), [broken])
  await page.getByRole('button', { name: 'Show 1 note' }).click()
  assert.deepEqual(await rowsOn(page), [broken, ['Note', 'code', 'The source has no handler', '', 'Show details']])

  await row.getByRole('button', { name: 'The order is broken', expanded: false }).press('Enter')
  await row.getByText(`most recently ${type} of sub_57 (message ${late.message})`).waitFor()
  const number = row.getByRole('link', { name: 'message ' + late.message })
  assert.equal(await number.getAttribute('href'), '/console/messages/' + late.message)
  await lookAround(page, 'attention-order')

  await row.getByRole('link', { name: 'crm' }).click()
  const waits = page.locator('header.top').getByText('needs attention')
  await waits.waitFor()
  await lookAround(page, 'attention-handler')
  await page.getByRole('button', { name: 'Send the newer ones again' }).click()
  await page.getByRole('dialog').getByText('This sends 1 delivery').waitFor()
  await page.getByRole('dialog').getByText('An app that skips known event IDs ignores the repair').waitFor()
  await page.getByRole('dialog').getByRole('button', { name: 'Send the newer ones again' }).click()
  await waits.waitFor({ state: 'detached' })
  await until(() => crm.received.length === 4)
  assert.match(crm.received[3].body, /active/)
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
    finding('error', 'deliveries_parked', 'At least 5000 deliveries are parked: 7 is odd.', { handler: 'tax' }),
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
