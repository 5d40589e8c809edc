// A bug made books answer 200 without doing its work. What it has accepted since then must reach it again.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { handler, look, lookAround, open, start, twoScreens, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const ids = (prefix, n) => Array.from({ length: n }, (_, i) => `${prefix}_${i}`)

test('replay exactly what a handler has accepted since a time', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const [books, shipping] = [await handler(t), await handler(t)]
  await inboxd.call('POST', '/handlers', { name: 'books', url: books.url, sources: ['shop'] })
  await inboxd.call('POST', '/handlers', { name: 'shipping', url: shipping.url, sources: ['shop'] })
  const send = list => Promise.all(list.map(id => post(inboxd, { id, type: 'order.paid', body: { id } })))
  const settled = (query = '') =>
    until(async () => (await inboxd.call('GET', '/messages?status=PENDING,PROCESSING' + query)).items.length === 0)

  // 5 messages are delivered before the bug. 40 arrive before it and wait, and 45 arrive afterwards.
  await send(ids('fine', 5))
  await settled()
  await inboxd.call('POST', '/handlers/books/pause', {})
  await send(ids('waited', 40))
  await settled('&handler=shipping')
  const since = Math.floor(Date.now() / 1000) * 1000 + 1000
  await until(() => Date.now() > since)
  await inboxd.call('POST', '/handlers/books/resume', {})
  await send(ids('later', 45))
  await settled()
  const affected = [...ids('waited', 40), ...ids('later', 45)].sort()
  const typed = new Date(since).toLocaleString('sv-SE', { timeZone: 'America/New_York' }).replace(' ', 'T')

  /** reaches runs a replay, and checks who got what. */
  async function reaches(replay) {
    books.received.length = shipping.received.length = 0
    await replay()
    await settled()
    assert.deepEqual(books.received.map(r => JSON.parse(r.body).id).sort(), affected)
    assert.deepEqual(shipping.received, [])
  }

  const token = await inboxd.token('admin')
  const page = await open(t, inboxd, { token })
  const dialog = page.getByRole('dialog')
  const button = name => page.getByRole('button', { name, exact: true })
  // If its target moves, Playwright stops a click at the window and repeats it. So only the document's clicks count.
  await page.addInitScript(() =>
    document.addEventListener(
      'click',
      () => sessionStorage.setItem('clicks', String(Number(sessionStorage['clicks']) + 1)),
      true
    )
  )

  /** inConsole begins at a page, and replays after the given steps. */
  const inConsole = (at, steps) =>
    reaches(async () => {
      await page.goto('/console' + at)
      await page.evaluate(() => sessionStorage.setItem('clicks', '0'))
      await steps()
      await button('Replay…').click()
      await button(`Replay 85 to books (${new URL(books.url).host})`).click()
      await page.getByText('85 deliveries succeeded.').waitFor()
      await page.getByText('Succeeded', { exact: true }).waitFor()
      assert.equal(await page.evaluate(() => sessionStorage['clicks']), '5')
      await until(() => button('Replay…').evaluate(b => b === document.activeElement))
    })
  const filter = async () => {
    await page.locator('td.to').getByRole('link', { name: 'books' }).first().click()
    await button('Time delivered').click()
    await page.getByLabel('Delivered from').fill(typed.replace(/:00$/, ''))
    await page.waitForURL(url => url.searchParams.get('delivered_from') === new Date(since).toISOString())
  }

  await t.test('by the time of delivery, from the overview', () =>
    inConsole('/', async () => {
      await page.getByRole('navigation').getByRole('link', { name: 'Messages' }).first().click()
      await filter()
    })
  )

  await t.test('"select all" takes all matches, and only the handler of the filter', () =>
    inConsole('/messages', async () => {
      await filter()
      await page.getByLabel('Select all matches').click()
      assert.equal(await page.locator('table.messages tbody tr').count(), 50)
    })
  )
  await lookAround(page, 'selection', twoScreens)

  await t.test('on the command line', () =>
    reaches(async () => {
      const flags = ['--handler', 'books', '--delivered-from', new Date(since).toISOString(), '--token', token]
      const run = (...args) => inboxd.run('messages', ...args, '--api', inboxd.url, ...flags)
      assert.equal(JSON.parse(await run('list', '--all', '--json')).items.length, 85)
      assert.equal((await run('export')).split('\n').length, 85)
      await run('replay', '--wait')
    })
  )

  await t.test('export, choose the handlers of selected rows, and read the job', async () => {
    const [saved] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('link', { name: 'Export JSON' }).click()
    ])
    const lines = readFileSync(await saved.path(), 'utf8')
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    assert.deepEqual(lines.pop(), { end: { messages: 85 } })
    assert.deepEqual(lines.map(m => JSON.parse(atob(m.body)).id).sort(), affected)

    await button('Clear selection').click()
    await page.getByLabel('Select message').first().check()
    await button('Replay…').click()
    await button(`Replay 1 to books (${new URL(books.url).host})`).waitFor()
    await dialog.getByLabel('shipping').check()
    await lookAround(page, 'selection-dialog', twoScreens)
    await dialog.getByLabel('books').uncheck()
    await button(`Replay 1 to shipping (${new URL(shipping.url).host})`).click()
    const conditions = 'were routed to books, were picked by number (1 message) and were delivered since'
    await page
      .getByRole('link', { name: `Replay messages to shipping It selected messages that ${conditions}` })
      .click()
    await page.getByRole('region', { name: 'Replayed' }).getByText(lines[0].message.message_id).waitFor()
    await page.getByText('Succeeded', { exact: true }).waitFor()
    assert.deepEqual([books.received.length, shipping.received.length], [85, 1])
    await lookAround(page, 'selection-job')
  })

  await t.test('notices are hidden until they are asked for', async () => {
    const subscription = { sources: ['inboxd'], message_types: ['delivery.parked'] }
    await inboxd.call('POST', '/handlers', { name: 'pager', url: shipping.url, ...subscription })
    const stock = await handler(t, () => 500)
    await inboxd.call('POST', '/handlers', { name: 'stock', url: stock.url, sources: ['shop'], max_retry_count: 0 })
    await post(inboxd, { id: 'refused', type: 'order.refused' })
    await until(async () => (await inboxd.call('GET', '/messages')).items.some(m => m.source === 'inboxd'))
    await page.goto('/console/messages')
    await page.getByRole('link', { name: 'order.refused' }).waitFor()
    const notices = page.locator('td.name', { hasText: 'inboxd' })
    assert.equal(await notices.count(), 0)
    await page.getByLabel('Show notices').check()
    await notices.first().waitFor()
    await look(page, 'notices')
  })
})

test('an empty filter is never sent, and a rotation warns of other secrets', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await post(inboxd, { id: 'one', type: 'order.paid' })
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  await page.goto('/console/messages?source=shop&tenant=&message_type=&from=&text=')
  await page.getByRole('link', { name: 'order.paid' }).waitFor()
  assert.doesNotMatch((await page.getByRole('link', { name: 'Export JSON' }).getAttribute('href')) ?? '', /=(&|$)/)

  await inboxd.call('POST', '/sources', { name: 'shops', provider: 'github', secrets: ['north', 'south'] })
  await page.goto('/console/sources/shops?tab=settings')
  await page.getByRole('button', { name: 'Replace…' }).click()
  await page.getByText('All 2 secrets will end').waitFor()
})
