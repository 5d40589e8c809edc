// The support tasks after an outage, in one scene: each page must say what has happened.
import assert from 'node:assert/strict'
import { handler, look, lookAround, open, searchUntil, start, twoScreens, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const orders = 200
const history = /\/stats\/history/

test('after an outage, the charts, lists, results and the audit agree', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  let down = true
  const [books, mail] = [await handler(t, () => (down ? [422, 'the ledger is locked'] : 200)), await handler(t)]
  await inboxd.call('POST', '/handlers', {
    name: 'books',
    url: books.url,
    sources: ['shop'],
    permanent_statuses: [422]
  })
  await inboxd.call('POST', '/handlers', { name: 'mail', url: mail.url, sources: ['shop'] })
  const order = n =>
    post(inboxd, { id: 'evt_' + n, type: 'order.paid', body: { order: `A-${n}`, buyer: `b${n % 2}@x` } })
  for (let n = 0; n < orders; n += 20) await Promise.all(Array.from({ length: 20 }, (_, i) => order(n + i)))
  await order(0) // a repeat stores no message
  assert.equal((await fetch(inboxd.public + '/in/shop', { method: 'POST', body: '{}' })).status, 401)
  await until(async () => {
    const { backlog, unfinished } = await inboxd.call('GET', '/stats')
    return backlog.manual_required.count === orders && unfinished.count === orders
  })

  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/messages?key=A-7' })
  const button = name => page.getByRole('button', { name, exact: true })
  const text = words => page.getByText(words, { exact: true }).first().waitFor()
  const go = at => page.goto('/console' + at)
  const dialog = page.getByRole('dialog')

  /** clickBars clicks each bar of a series, checks that its list has as many, and returns their sum. */
  async function clickBars(at, kind, word, total, listed) {
    let sum = 0
    for (let n = 0; sum < total; n++) {
      await go(at)
      const legend = page.locator('.legend .' + kind)
      await legend.filter({ hasText: new RegExp(`^${word} ${total}$`) }).waitFor()
      await page.route(history, () => {}) // the next poll could move the bars by a minute
      const bar = page.locator('rect.' + kind).nth(n)
      await bar.hover()
      await page.locator('.legend', { has: page.locator('.' + kind), hasText: /^\d\d:\d\d/ }).waitFor()
      const counted = Number(await legend.locator('b').textContent())
      assert.ok(counted > 0, `the bar of ${word} counts nothing`)
      await page.mouse.down()
      await page.mouse.up()
      await listed(counted).waitFor()
      await page.unroute(history)
      sum += counted
    }
    assert.equal(sum, total)
  }
  const attempts = (at, kind, word, total) =>
    clickBars(at, kind, word, total, n =>
      page.getByRole('button', { name: `${word} ${n}`, exact: true, pressed: true })
    )

  await t.test('a search without lookup keys leads to the button that sets them', async () => {
    await page.locator('.keyless').getByRole('link', { name: 'shop' }).waitFor()
    assert.equal(await page.getByRole('group', { name: 'Actions on messages' }).count(), 0)
    await look(page, 'outage-no-keys')
    await page.locator('.keyless').getByRole('link', { name: 'shop' }).click()
    await until(() => button('Set lookup keys…').evaluate(b => b === document.activeElement))
    await page.keyboard.press('Enter')
    await dialog.getByLabel('Fields').fill('{json:order}')
    await button('Set lookup keys').click()
    await page.getByText(`Indexed: ${orders} of ${orders} have a value`).waitFor()
    await go('/messages?key=A-7')
    await page.getByRole('link', { name: 'order.paid' }).click()
    await page.getByText('the ledger is locked').first().waitFor()
  })

  await t.test('after the outage, each bar opens what it counts', async () => {
    await clickBars('/messages', 'accepted', 'Received', orders, n =>
      page.getByText(n === 1 ? '1 match' : `All ${n} matches`, { exact: true })
    )
    await clickBars('/messages', 'refused', 'Refused', 1, () =>
      page.getByRole('heading', { name: '1 request', exact: true })
    )
    await attempts('/messages', 'done', 'Delivered', orders)
    await attempts('/messages', 'failed', 'Failed attempts', orders)
    await page
      .getByRole('row', { name: /order.paid.* books Answered 422 Parked/ })
      .first()
      .waitFor()
    await lookAround(page, 'outage-attempts', twoScreens)
  })

  await t.test('a good ping takes the red off the failure, and a retry reports in a sentence', async () => {
    await go('/handlers/books')
    const latest = page.getByRole('region', { name: 'Latest answer' })
    await latest.locator('.bad', { hasText: 'Answered 422' }).waitFor()
    down = false
    await button('Ping').click()
    await text('The ping succeeded')
    assert.equal(await latest.locator('.bad').count(), 0)
    await look(page, 'outage-ping')
    await button('Retry all').click()
    await button(`Retry ${orders}`).click()
    await text(`${orders} deliveries succeeded.`)
    await page.locator('.legend', { hasText: `Last hourDelivered ${orders}Failed attempts ${orders}` }).waitFor()
    for (const verb of ['Pause', 'Resume']) {
      await button(verb + '…').click()
      await dialog.getByRole('button', { name: verb, exact: true }).click()
    }
    await text('5 min average')
    await page.getByRole('tab', { name: 'Settings' }).click()
    await page.locator('.changes').getByText('Resumed').waitFor()
  })

  await t.test('after a replay, a bar counts and lists both runs', async () => {
    await go('/messages?handler=books')
    await text(`All ${orders} matches`)
    await button('Replay…').click()
    await page.getByRole('dialog').getByLabel('Deliveries').selectOption('Finished')
    await button(new RegExp(`^Replay ${orders} to books \\(127`)).click()
    await text(`${orders} deliveries succeeded.`)
    await attempts('/messages?handler=books', 'done', 'Delivered', 2 * orders)
    await page.locator('.tag', { hasText: 'replay' }).first().waitFor()
  })

  await t.test('the range limits the list, and an empty list offers no action', async () => {
    await go('/messages?from=2020-01-01T00:00:00Z&to=2020-01-02T00:00:00Z')
    await page.getByRole('heading', { name: 'No message matches' }).waitFor()
    assert.equal(await page.getByRole('group', { name: 'Actions on messages' }).count(), 0)
    assert.equal(await page.locator('.ranges [aria-pressed=true]').count(), 0)
    await button('Day').click()
    await text(`All ${orders} matches`)
    const hours = (Date.now() - Date.parse(new URL(page.url()).searchParams.get('from') ?? '')) / 3600e3
    assert.equal(Math.floor(hours), 24)
    await look(page, 'outage-day')
  })

  await t.test('the audit has one row for each job, and finds them by the handler', async () => {
    await go('/messages?text=b1@x')
    await searchUntil(page, `All ${orders / 2} matches`)
    await button('Erase…').click()
    await dialog.getByLabel('Reason').fill('ticket 9')
    await button('Erase').click()
    const erased = `Erased ${orders / 2} messages`
    await page.getByRole('row', { name: `${erased} It selected messages that contain a given text.` }).waitFor()
    await look(page, 'outage-jobs')

    const rows = () => page.locator('.audit td.main').allTextContents()
    const ofBooks = [
      `Replayed ${orders} to books`,
      'Handler books resumed',
      'Handler books paused',
      `Retried ${orders} at books`
    ]
    await go('/audit')
    for (const deed of [erased, ...ofBooks]) await text(deed)
    assert.deepEqual((await rows()).slice(0, 5), [erased, ...ofBooks])
    assert.doesNotMatch(await page.getByRole('row', { name: /books resumed/ }).innerText(), /paused/)
    assert.equal(await page.getByRole('link', { name: 'Older' }).count(), 0)
    await lookAround(page, 'outage-audit', twoScreens)
    await go('/audit?object=books')
    for (const deed of ofBooks) await text(deed)
    assert.deepEqual(await rows(), [...ofBooks, 'Handler books created'])
    await page.getByRole('link', { name: 'Show each delivery' }).first().click()
    await page
      .getByRole('row', { name: /Delivery \S+ replayed by job/ })
      .first()
      .waitFor()
  })
})
