// The list of messages, and one message.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { handler, look, lookAround, open, searchUntil, start, twoScreens, until } from './inboxd.mjs'
import { lockClipboard, test } from './suite.mjs'

const secret = 'the shop and the tests know it'

/** shop registers a source whose requests carry their own id, type and key. */
const shop = inboxd =>
  inboxd.call('POST', '/sources', {
    name: 'shop',
    provider: 'hmac',
    secrets: [secret],
    settings: {
      signature: { in: 'header:X-Signature' },
      message_id: ['{header:X-Id}'],
      message_type: ['{header:X-Type}'],
      ordering_key: ['{header:X-Key}']
    }
  })

/** post sends one, and returns its number. */
async function post(
  /** @type {any} */ inboxd,
  /** @type {any} */ { id, type = 'order.paid', key = '', body = '{}', headers = {} }
) {
  const text = typeof body === 'string' ? body : JSON.stringify(body)
  const answer = await fetch(`${inboxd.public}/in/shop`, {
    method: 'POST',
    headers: {
      'Content-Type': 'application/json',
      'X-Id': id,
      'X-Type': type,
      'X-Key': key,
      'X-Signature': createHmac('sha256', secret).update(text).digest('hex'),
      ...headers
    },
    body: text
  })
  assert.equal(answer.status, 200, await answer.text())
  return answer.headers.get('inbox-message')
}

const register = (inboxd, name, to, more = {}) =>
  inboxd.call('POST', '/handlers', { name, url: to.url, sources: ['shop'], max_retry_count: 0, ...more })

const order = n => ({
  id: 'evt_' + n,
  object: 'order',
  data: { order: 'o-' + n, amount: 900 + 100 * n, paid: true, lines: [{ sku: 'A-1', count: 2 }] }
})

/** settled waits until no delivery is in flight. */
const settled = inboxd =>
  until(async () => {
    const { items } = await inboxd.call('GET', '/messages?status=PENDING,PROCESSING,FAILED')
    return items.length === 0
  })

/** each opens a page in both sizes and colours. */
async function each(t, inboxd, token, at, name, ready) {
  const page = await open(t, inboxd, { token, at })
  await ready(page)
  await lookAround(page, name)
  await page.close()
}

test('all messages, and one', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const token = await inboxd.token('operate')
  await each(t, inboxd, token, '/messages', 'messages-none', page => page.getByText('No messages yet').waitFor())

  const books = await handler(t)
  const stock = await handler(t, r => (r.body.includes('o-7') ? [500, '{"error": "no such article: A-1"}'] : 200))
  await register(inboxd, 'books', books)
  await register(inboxd, 'stock', stock, { message_types: ['order.*'] })
  await register(inboxd, 'mail', books, { expression: 'body.data.amount > 100000' })
  let parked = /** @type {any} */ ('')
  for (let n = 1; n <= 12; n++) {
    const type = n % 4 === 0 ? 'customer.subscription.updated' : 'order.paid'
    const number = await post(inboxd, { id: 'evt_' + n, type, key: 'o-' + (n % 5), body: order(n) })
    if (n === 7) parked = number
  }
  await settled(inboxd)
  await each(t, inboxd, token, '/messages', 'messages', page =>
    page.getByRole('link', { name: 'order.paid' }).first().waitFor()
  )
  await each(t, inboxd, token, '/messages?text=SKU&last=24h', 'search', page =>
    searchUntil(page, 'Searched 12 messages, which is all')
  )
  await each(t, inboxd, token, '/messages/' + parked, 'message', page =>
    page.getByText('"no such article').first().waitFor()
  )
  await each(t, inboxd, token, `/messages/${parked}?view=compare`, 'compare', page =>
    page.getByText('Compared with').waitFor()
  )
})

test('search, select and replay', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  let well = false
  const stock = await handler(t, () => (well ? 200 : [503, 'closed for the night']))
  await register(inboxd, 'stock', stock)
  const numbers = []
  for (let n = 1; n <= 3; n++) numbers.push(await post(inboxd, { id: 'evt_' + n, key: 'o-' + n, body: order(n) }))
  await settled(inboxd)
  const page = await open(t, inboxd, {
    token: await inboxd.token('operate'),
    at: '/messages',
    allow: /status of 422/
  })
  const rows = page.locator('tbody tr')
  const field = page.getByRole('search')

  // By its content, by a key, and by its number.
  await page.keyboard.press('/')
  await field.getByLabel('Search by').selectOption('Expression')
  await field.getByRole('searchbox').fill('body.data.amount >= 1100')
  await page.keyboard.press('Enter')
  await page.getByText('Searched 3 messages, which is all of them.').waitFor()
  assert.equal(await rows.count(), 2)
  await field.getByRole('searchbox').fill('body.data.price > 1')
  await page.keyboard.press('Enter')
  await page.getByText('The expression failed on 3 of them: no such key: price').waitFor()
  await field.getByRole('searchbox').fill('body.data.price >')
  await page.keyboard.press('Enter')
  await page.getByRole('alert').getByText('Syntax error').waitFor()
  assert.equal(await page.getByText('Searched 3').count(), 0, 'what another search found is shown')
  await field.getByLabel('Search by').selectOption('Number or key')
  await field.getByRole('searchbox').fill('"sku": "A-1"')
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Search for it in bodies and headers' }).click()
  await rows.nth(2).waitFor()
  assert.equal(new URL(page.url()).searchParams.get('text'), '"sku": "A-1"')

  // A list stays as it was while one of its messages is dealt with.
  await rows.nth(1).getByRole('link', { name: 'order.paid' }).click()
  await page.getByRole('heading', { name: 'order.paid' }).waitFor()
  await page.getByText('closed for the night').waitFor()
  well = true
  await page.getByRole('button', { name: 'Retry now' }).click()
  await page.locator('.delivery').getByText('Done', { exact: true }).waitFor()
  await page.goBack()
  await rows.nth(1).getByText('Done', { exact: true }).waitFor()

  await rows.nth(0).getByRole('link', { name: 'order.paid' }).click()
  await page.getByRole('button', { name: 'Mark as delivered…' }).click()
  await page.getByRole('button', { name: 'Mark as delivered', exact: true }).click()
  await page.locator('.delivery').getByText('Done', { exact: true }).waitFor()
  await page.locator('.timeline').getByText('Marked as delivered').waitFor()
  assert.equal(await page.locator('.timeline').getByText('Delivered', { exact: true }).count(), 0)

  // To a developer's machine, and to its handler again.
  await page.getByRole('button', { name: 'Copy as curl…' }).click()
  await page.getByLabel('Send it to').fill('http://localhost:4000/events')
  await page.keyboard.press('Tab')
  await page.getByText("curl --globoff 'http://localhost:4000/events'").waitFor()
  await look(page, 'curl')
  await lockClipboard(t)
  await page.getByRole('button', { name: 'Copy the command' }).click()
  await until(async () => (await page.evaluate(() => navigator.clipboard.readText())).startsWith("printf %s '{"))
  await page.getByRole('button', { name: 'Close' }).click()
  await page.locator('dialog').waitFor({ state: 'detached' })
  await page.keyboard.press('r')
  assert.equal(await page.getByLabel('Reason').inputValue(), '')
  await page.getByRole('button', { name: 'Replay to stock' }).click()
  await until(() => stock.received.filter(r => r.headers['inbox-replay'] === '1').length === 1)

  // Several at once.
  await page.goto('/console/messages?status=MANUAL_REQUIRED')
  await rows.first().waitFor()
  assert.equal(await rows.count(), 1)
  await page.getByLabel('Select message').check()
  await look(page, 'chosen')
  await page.getByRole('button', { name: 'Retry…' }).click()
  await page.getByRole('button', { name: 'Retry 1' }).click()
  await rows.first().getByText('Done', { exact: true }).waitFor()
  await until(async () => (await inboxd.call('GET', '/messages?status=DONE')).items.length === 3)

  // New ones appear, with what becomes of them.
  await page.goto('/console/messages?live=1')
  await page.getByRole('button', { name: 'Live', pressed: true }).waitFor()
  await post(inboxd, { id: 'evt_new', type: 'order.shipped' })
  await rows.first().getByRole('link', { name: 'order.shipped' }).waitFor()
  await rows.first().getByText('Done', { exact: true }).waitFor()

  // The role read gets no other buttons.
  const reader = await open(t, inboxd, { token: await inboxd.token('read'), at: '/messages/' + numbers[0] })
  await reader.getByText('closed for the night').waitFor({ state: 'detached' })
  await reader.getByRole('heading', { name: 'Deliveries', exact: true }).waitFor()
  assert.deepEqual(await reader.locator('main').getByRole('button', { name: '…' }).allTextContents(), [])
})

test('digits are a number of inboxd, or an id of a provider', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const number = await post(inboxd, { id: '5501234', type: 'order.paid' })
  await post(inboxd, { id: 'evt_2', type: 'order.shipped', key: number })
  const token = await inboxd.token('read')
  const page = await open(t, inboxd, { token, at: '/messages?status=DONE', allow: /status of 404.*5501234/ })
  for (const [digits, types] of [
    ['5501234', 'order.paid'],
    [number, 'order.shipped']
  ]) {
    await page.getByRole('searchbox').fill(String(digits))
    await page.keyboard.press('Enter')
    await until(async () => (await page.locator('td.main a').allTextContents()).join() === types)
    assert.equal(new URL(page.url()).search, '?key=' + digits, 'a filter is shown that has no effect')
  }
  await page.getByRole('link', { name: `inboxd’s own message number ${number}` }).waitFor()
})

test('a time is typed in the zone of the reader', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await post(inboxd, { id: 'evt_1', body: order(1) })
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/messages?text=sku' })
  await page.getByText('Searched 1 message').waitFor()
  await page.getByRole('button', { name: 'Time received' }).click()
  await page.getByLabel('Received from', { exact: true }).fill('2020-01-01T08:00')
  await page.getByLabel('Received to', { exact: true }).fill('2020-07-01T08:00')
  await page.getByText('Searched 0 messages').waitFor()
  const { searchParams: asked } = new URL(page.url())
  assert.deepEqual([asked.get('from'), asked.get('to')], ['2020-01-01T13:00:00.000Z', '2020-07-01T12:00:00.000Z'])
  await page.reload()
  await until(async () => (await page.getByLabel('Received to', { exact: true }).inputValue()) === '2020-07-01T08:00')
  await lookAround(page, 'messages-time')
})

test('a live list keeps to its filters, and keeps its rows when it is stopped', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await register(inboxd, 'stock', await handler(t, () => 500), { paused: true })
  await post(inboxd, { id: 'a', type: 'of.another', key: 'o-2' })
  await post(inboxd, { id: 'b', type: 'of.this', key: 'o-1' })
  const at = '/messages?live=1&status=MANUAL_REQUIRED&ordering_key=o-1'
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at })
  await page.locator('.live .on').waitFor()
  await inboxd.call('POST', '/handlers/stock/resume', {})
  await settled(inboxd)
  await post(inboxd, { id: 'c', type: 'the.last', key: 'o-1' })
  for (const name of ['of.this', 'the.last']) await page.getByRole('link', { name }).waitFor()
  await page.getByRole('button', { name: 'Live', exact: true }).click()
  await page.locator('.live .on').waitFor({ state: 'detached' })
  assert.deepEqual((await page.locator('td.main a').allTextContents()).sort(), ['of.this', 'the.last'])
  await page.locator('.selection').getByText('All 2 matches').waitFor()
})

test('untrusted text is never rendered as markup', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const attack = `"><img src=x onerror=alert(1)><script>alert(2)</script><a href="javascript:alert(3)">${'x'.repeat(300)}`
  const stock = await handler(t, () => [500, attack + 'y'.repeat(700)])
  await register(inboxd, 'stock', stock)
  const number = await post(inboxd, {
    id: attack,
    type: attack,
    key: attack,
    body: { [attack]: attack, long: 'z'.repeat(10_000), number: 1 },
    headers: { 'X-Odd': attack }
  })
  await settled(inboxd)
  const token = await inboxd.token('admin')
  const page = await open(t, inboxd, { token })
  for (const at of ['', '/' + number, `/${number}?view=text`, `/${number}?view=headers`, '?text=onerror']) {
    await page.goto('/console/messages' + at)
    await page.locator('main').getByText('onerror=alert').first().waitFor()
    assert.equal(await page.locator('main img, main script, main a[href^="javascript"]').count(), 0)
    assert.match(await page.title(), / – inboxd$/)
    await lookAround(page, 'strangers' + at.replace(/\W+/g, '-'), twoScreens)
  }

  // A body that calls itself a page is saved as it came, under a name that no browser opens as one.
  const html = await post(inboxd, { id: '../a.html', body: attack, headers: { 'Content-Type': 'text/html' } })
  await page.goto('/console/messages/' + html)
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Save' }).click()])
  assert.equal(saved.suggestedFilename(), `message-${html}.bin`)
  assert.equal(readFileSync(await saved.path(), 'utf8'), attack)
})
