// Tests the overview: the problems that need attention, and the buttons that fix them.
import assert from 'node:assert/strict'
import { handler, look, lookAround, narrow, open, start, until } from './inboxd.mjs'
import { seed } from './seed.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const cardOf = (page, name) => page.getByRole('listitem', { name: new RegExp(`^${name}: `) })
const press = (within, name) => within.getByRole('button', { name, exact: true }).click()

/** night leaves the handler crm with three failed and two parked deliveries, and opens the overview on a phone. */
async function night(t) {
  const inboxd = await start(t)
  const crm = { answer: /** @type {any} */ (undefined) }
  const service = await handler(t, r => crm.answer ?? (r.body.includes('odd') ? 422 : 503))
  await shop(inboxd)
  const settings = { sources: ['shop'], backoff_base: '1h', permanent_statuses: [422], pass_rejected: false }
  await inboxd.call('POST', '/handlers', { name: 'crm', url: service.url, ordering: 'none', ...settings })
  for (let n = 0; n < 5; n++) await post(inboxd, { id: 'm' + n, type: n < 2 ? 'odd' : 'usual' })
  await until(async () => {
    const { backlog } = await inboxd.call('GET', '/stats')
    return backlog.failed.count === 3 && backlog.manual_required.count === 2
  })
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), size: narrow })
  const card = cardOf(page, 'crm')
  await card.getByText('Deliveries are failing').waitFor()
  return { inboxd, crm, page, card }
}

test('the night call takes four clicks with a ping on a phone, and delivers what failed and what is parked', async t => {
  const { inboxd, crm, page, card } = await night(t)
  await card.getByText('5 deliveries', { exact: true }).waitFor()
  await look(page, 'night-before')
  crm.answer = 200
  await card.locator('.problem').click()
  await press(card, 'Ping')
  await card.getByText('Ping succeeded').waitFor()
  await press(card, 'Retry all')
  await page.getByText('This sends 5 deliveries').waitFor()
  await look(page, 'night-confirm')
  await press(page.getByRole('dialog'), 'Retry all')

  await card.getByText('5 deliveries succeeded.').waitFor()
  assert.equal((await inboxd.call('GET', '/messages?status=DONE')).items.length, 5)
  assert.equal((await inboxd.call('GET', '/stats')).unfinished.count, 0)
  // The results stay after the findings have gone.
  await card.getByText('The finding has ended').waitFor()
  assert.deepEqual(await card.locator('.good').allTextContents(), ['Ping succeeded.', 'Succeeded'])
  assert.equal(await card.and(page.locator(':focus')).count(), 1, 'the focus left the line with its button')
  await look(page, 'night-after')
  await press(card, 'Dismiss')
  await card.getByText('5 deliveries succeeded.').waitFor({ state: 'detached' })
})

test('a retry that fails again is shown as such, with the answer', async t => {
  const { crm, page, card } = await night(t)
  crm.answer = [500, 'the schema is still wrong']
  await press(card, 'Retry all')
  await press(page.getByRole('dialog'), 'Retry all')
  await card.getByText('5 deliveries failed again').waitFor()
  await card.getByText('the schema is still wrong').waitFor()
  await card.locator('.problem').click()
  await press(card, 'Ping')
  await card.getByText('Ping failed').waitFor()
  await card.getByText('is failing').waitFor()
  assert.equal(await card.locator('.good').count(), 0, 'something is green')
  await lookAround(page, 'night-failed')
})

test('each role gets the actions that it may use, and their results', async t => {
  const inboxd = await start(t)
  await seed(t, inboxd, { messages: 2 })
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  await inboxd.send('code', '--forge')
  const buttons = page =>
    page.locator('.findings :is(.next, .buttons) > button', { hasNotText: 'details' }).allTextContents()
  const reader = await open(t, inboxd, { token: await inboxd.token('read') })
  await cardOf(reader, 'stock').locator('.problem').click()
  await cardOf(reader, 'stock').getByText('2 deliveries are parked').waitFor()
  assert.deepEqual(await buttons(reader), [])
  await reader.getByRole('link', { name: 'System' }).click()
  await reader.getByRole('heading', { name: 'Tables', exact: true }).waitFor()
  await lookAround(reader, 'system')
  await reader.goto('/console/parked?handler=books')
  await reader.getByRole('heading', { name: 'Nothing is parked at books' }).waitFor()

  // A token for some sources and handlers gets no findings about the test's own database.
  const scope = { sources: ['shop', 'billing', 'code'], handlers: ['books', 'stock', 'mail'] }
  const operator = await open(t, inboxd, { token: await inboxd.token('operate', scope) })
  await cardOf(operator, 'billing').locator('.problem').click()
  await cardOf(operator, 'billing').getByText('has no handler').waitFor()
  assert.ok(!(await buttons(operator)).includes('Ignore these types'))
  const refused = operator.getByRole('listitem', { name: 'code: Requests were refused' })
  await refused.locator('.problem').click()
  await press(refused, 'Verify again')
  await operator.getByRole('dialog').getByText('until the source has the right secret').waitFor()
  await operator.getByRole('dialog').getByText('Details', { exact: true }).click()
  await operator.getByRole('dialog').getByText('The source code has refused 1 request').waitFor()
  await press(operator.getByRole('dialog'), 'Verify again')
  await refused.getByText('No request was accepted. 1 request is still refused (signed with another secret).').waitFor()
  await cardOf(operator, 'stock').locator('.problem').click()
  await cardOf(operator, 'stock').getByText('Commands').waitFor()
  await lookAround(operator, 'overview')
  await press(cardOf(operator, 'mail'), 'Resume')
  await operator.getByRole('dialog').getByText('Details', { exact: true }).click()
  await operator.getByRole('dialog').getByText('The handler mail is paused').waitFor()
  await press(operator.getByRole('dialog'), 'Resume')
  await cardOf(operator, 'mail').getByText('The finding has ended').waitFor()

  const admin = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/billing?tab=settings' })
  await admin.getByRole('button', { name: 'Messages reached no handler' }).click()
  await press(admin, 'Ignore these types')
  await press(admin.getByRole('dialog'), 'Ignore these types')
  await admin.locator('.settings').getByText('payment_intent.succeeded').waitFor()
})

test('health that can’t be refreshed is unknown on every page', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', url: (await handler(t)).url, sources: ['shop'] })
  await post(inboxd, { id: 'one', type: 'order.paid' })
  // A token for some sources and handlers gets no findings about the test's own database.
  const token = await inboxd.token('read', { sources: ['shop'], handlers: ['books'] })
  const page = await open(t, inboxd, { token, clock: true, allow: /net::ERR_/ })
  const paths = ['/', '/handlers', '/handlers/books', '/sources', '/sources/shop']
  const troubles = { refused: route => route.abort(), unanswered: () => undefined }
  for (const [path, trouble] of paths.flatMap(p => Object.values(troubles).map(f => /** @type {const} */ ([p, f])))) {
    await page.goto('/console' + path)
    await page.locator('main').getByText('healthy', { exact: true }).first().waitFor()
    await page.route('**/api/v1/**', trouble)
    await until(async () => {
      await page.clock.fastForward(10_000)
      return (
        (await page.title()).startsWith('(?) ') && (await page.locator('.health .good, .verdict .good').count()) === 0
      )
    })
    await page.locator('main').getByText('unknown').first().waitFor()
    if (path === '/') await look(page, 'overview-unknown')
    await page.unrouteAll()
  }
})

test('the flow stays short with 200 handlers, and is shown if the only source is disabled', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('PATCH', '/sources/shop', { enabled: false })
  const settings = { url: 'http://127.0.0.1:9/', sources: ['*'], paused: true }
  for (let n = 0; n < 12; n++) await inboxd.call('POST', '/handlers', { name: 'h' + n, ...settings })
  const page = await open(t, inboxd, { token: await inboxd.token('read') })
  const [sources, handlers] = ['Sources', 'Handlers'].map(name => page.getByRole('list', { name }))
  await sources.getByText('Sends to 12 handlers').waitFor()
  await cardOf(page, 'shop').getByText('The source is disabled').waitFor()
  assert.equal(await page.getByRole('listitem', { name: 'Deliveries are paused' }).count(), 12)
  await page.getByRole('link', { name: 'Handlers (12)' }).click()
  await page.getByLabel('Filter by name').fill('h11')
  await until(async () => (await page.locator('td.main a').allTextContents()).join() === 'h11')

  // Handler n subscribes to source n. Only the last one fails.
  const many = async (path, more) => {
    const [one] = (await inboxd.call('GET', path)).items
    const items = Array.from({ length: 200 }, (_, n) => ({ ...one, ...more(n) }))
    await page.route('**/api/v1' + path, route => route.fulfill({ json: { items } }))
  }
  const health = state => ({ state, findings: [] })
  await many('/sources', n => ({ name: 'in' + n, health: health('healthy') }))
  await many('/handlers', n => ({ name: 'out' + n, sources: ['in' + n], health: health(n < 199 ? 'idle' : 'failing') }))
  await page.getByRole('link', { name: 'Overview' }).click()
  await handlers.getByText('194 idle').waitFor()
  assert.deepEqual((await handlers.getByRole('link').allTextContents()).slice(0, 2), ['out199', 'out0'])
  assert.equal(await sources.getByRole('link').first().textContent(), 'in199', 'the failing handler’s source')
  await lookAround(page, 'flow-200')

  const drawn = async want =>
    await until(async () => (await page.locator('.flow .named > a').allTextContents()).join() === want)
  await handlers.getByRole('link', { name: 'out199' }).focus()
  await page.locator('.wires .failing.lit').waitFor({ state: 'attached' })
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await drawn('in199,out199')
  assert.equal(await page.locator('.wires path').count(), 1)
  await page.getByLabel('Filter by name').fill('in150')
  await drawn('in150,out150')
  await handlers.getByText('Receives from in150.').waitFor()
})
