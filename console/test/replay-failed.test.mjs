// "Replay the failed messages": ledger has failed, and the healthy handler app must get nothing twice.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const parks = [500, '', { 'Inbox-Result': 'permanent' }]
const fails = [503, '', { 'Retry-After': '3600' }]
const refusedJob = /status of 409.*\/jobs$/

/** refusalOf returns the sentence with which the API refuses a replay. */
async function refusalOf(inboxd, filter) {
  const response = await fetch(inboxd.url + '/api/v1/jobs', {
    method: 'POST',
    headers: { Authorization: 'Bearer ' + (await inboxd.token('operate')), 'Content-Type': 'application/json' },
    body: JSON.stringify({ action: 'replay', filter })
  })
  assert.equal(response.status, 409)
  return (await response.json()).detail
}

test('a replay sends what has failed', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  /** @type {any} */
  let answer = 200
  const [app, ledger] = [await handler(t), await handler(t, () => answer)]
  for (const [name, { url }] of Object.entries({ app, ledger }))
    await inboxd.call('POST', '/handlers', { name, url, sources: ['shop'], ordering: 'key' })
  const token = await inboxd.token('operate')
  const page = await open(t, inboxd, { token, clock: true, allow: refusedJob })
  const dialog = page.getByRole('dialog')
  const press = name => page.getByRole('button', { name }).click()
  const list = async query => (await inboxd.call('GET', '/messages?source=shop&' + query)).items

  let sent = 0
  /** fail posts a message for each of ledger's answers, and then fixes ledger. It returns the last message. */
  async function fail(...answers) {
    let message
    for (answer of answers) {
      const id = 'evt_' + ++sent
      await post(inboxd, { id, type: 'paid', key: id })
      await until(async () => {
        message = (await list('message_id=' + id))[0]
        return message.deliveries.every(d => ['DONE', 'FAILED', 'MANUAL_REQUIRED'].includes(d.status))
      })
    }
    answer = 200
    app.received.length = ledger.received.length = 0
    return /** @type {any} */ (message)
  }
  async function wantReceived(want) {
    await dialog.waitFor({ state: 'hidden' })
    await until(async () => (await list('')).every(m => m.status === 'DONE'))
    assert.deepEqual({ app: app.received.length, ledger: ledger.received.length }, want)
  }

  for (const [status, failure] of Object.entries({ Parked: parks, 'Failed, will retry': fails }))
    await t.test('one message: ' + status, async () => {
      await page.goto('/console/messages/' + (await fail(failure)).id)
      await press('Replay…')
      await until(() => dialog.getByLabel('app').isEnabled())
      assert.deepEqual(await dialog.locator('.status').allTextContents(), ['Done', status])
      if (failure === fails) await lookAround(page, 'replay-failed')
      await press('Replay to ledger')
      await wantReceived({ app: 0, ledger: 1 })
    })

  await t.test('the healthy handler too, on request', async () => {
    await page.goto('/console/messages/' + (await fail(parks)).id)
    await press('Replay…')
    await dialog.getByLabel('app').check()
    assert.deepEqual(await dialog.locator('p code').allTextContents(), ['webhook-id', 'inbox-replay'])
    const confirm = dialog.getByRole('button', { name: 'Replay to 2 handlers' })
    await until(() => confirm.isEnabled())

    // The page's time passes between the action's two requests. A dry run could then only be refused.
    const dryRuns = []
    await page.route('**/messages/*/replay', async route => {
      const body = route.request().postDataJSON()
      if (body.dry_run) dryRuns.push(body)
      else if (!body.failed) await page.clock.runFor(500)
      await route.continue()
    })
    await confirm.click()
    await wantReceived({ app: 1, ledger: 1 })
    await page.unrouteAll()
    assert.deepEqual(dryRuns, [])
    assert.equal(app.received[0].headers['inbox-replay'], '1')
  })

  await t.test('nothing is selected after the delivery has succeeded meanwhile', async () => {
    await page.goto('/console/messages/' + (await fail(fails)).id)
    await press('Replay…')
    await dialog.getByText('Failed, will retry').waitFor()
    await inboxd.call('POST', '/jobs', { action: 'retry', filter: { all: true, failed: true } })
    await dialog.getByText('Done', { exact: true }).nth(1).waitFor()
    assert.equal(await dialog.getByRole('checkbox', { checked: true }).count(), 0)
  })

  for (const query of ['status=parked,failed', 'source=shop', 'handler=ledger'])
    await t.test('the list ' + query, async () => {
      await fail(parks, fails)
      await page.goto('/console/messages?' + query)
      await press('Replay…')
      const command = await dialog.locator('.command code').innerText()
      assert.match(command, /^inboxd replay --failed .*--handler ledger/)
      const flags = ['--dry-run', '--json', '--api', inboxd.url, '--token', token]
      assert.equal(JSON.parse(await inboxd.run(...command.split(' ').slice(1), ...flags)).deliveries, 2)
      await press('Replay 2 to ledger')
      await wantReceived({ app: 0, ledger: 2 })
    })

  for (const tick of ['Select message', 'Select all matches'])
    await t.test(tick + ': the healthy handler is not offered after the failure has ended', async () => {
      await fail(fails)
      await page.goto('/console/messages')
      await page.getByLabel(tick).first().check()
      await inboxd.call('POST', '/jobs', { action: 'retry', filter: { all: true, failed: true } })
      await wantReceived({ app: 0, ledger: 1 })
      await press('Replay…')
      await dialog.getByText(/deliveries match|Handlers/).waitFor()
      assert.equal(await dialog.getByRole('checkbox').count(), 0)
      assert.equal(await dialog.getByLabel('Deliveries').inputValue(), 'retry')
    })

  await t.test('the list of DONE messages selects the finished deliveries', async () => {
    await page.goto('/console/messages?status=DONE')
    await press('Replay…')
    await dialog.getByLabel('app').waitFor()
    assert.equal(await dialog.getByRole('checkbox', { checked: true }).count(), 0)
  })

  await t.test('accepted events go to several handlers only by name', async () => {
    await page.goto('/console/messages?status=done&source=shop')
    await press('Replay…')
    await dialog.getByText(await refusalOf(inboxd, { status: 'DONE', source: 'shop' })).waitFor()
    assert.equal(await dialog.getByRole('checkbox', { checked: true }).count(), 0)
    await dialog.getByLabel('app').check()
    await dialog.getByLabel('ledger').check()
    await dialog.getByRole('button', { name: /to app and ledger/ }).waitFor()
  })

  await t.test('the list of FAILED messages says that it lacks the parked ones', async () => {
    await fail(fails)
    await page.goto('/console/messages?status=FAILED')
    await press('Replay…')
    await dialog.getByText('This list has no parked deliveries.').waitFor()
    await press('Replay 1 to ledger')
    await wantReceived({ app: 0, ledger: 1 })
  })

  await t.test('the finished deliveries of a list, on request', async () => {
    await page.goto('/console/messages?message_id=' + (await fail(parks)).message_id)
    await press('Replay…')
    await dialog.getByRole('button', { name: 'Replay 1 to ledger' }).waitFor()
    await lookAround(page, 'replay-failed-list')
    await dialog.getByLabel('Deliveries').selectOption('Finished')
    await press('Replay 1 to app')
    await page.getByText('1 delivery succeeded.').waitFor()
    assert.deepEqual([app.received.length, ledger.received.length], [1, 0])
  })
})

test('a dialog says what a replay can overwrite', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const { settings } = await inboxd.call('GET', '/sources/shop')
  await inboxd.call('PATCH', '/sources/shop', {
    settings: { ...settings, event_time: { from: '{json:at}', unit: 's' } }
  })
  /** @type {any} */
  let answer = 200
  const [books, ledger] = [await handler(t), await handler(t, () => answer)]
  await inboxd.call('POST', '/handlers', { name: 'books', url: books.url, sources: ['shop'], late: 'hold' })
  await inboxd.call('POST', '/handlers', { name: 'ledger', url: ledger.url, sources: ['shop'], ordering: 'key' })
  const count = async status => (await inboxd.call('GET', '/deliveries?source=shop&status=' + status)).items
  await post(inboxd, { id: 'newer', type: 'paid', key: 'a', body: { at: 1700000020 } })
  await until(async () => (await count('DONE')).length === 2)
  answer = parks
  await post(inboxd, { id: 'older', type: 'paid', key: 'a', body: { at: 1700000010 } })
  await until(async () => (await count('MANUAL_REQUIRED')).length === 2)
  const [{ message }] = await count('MANUAL_REQUIRED')

  // A retry overwrites only what the handler has got since, so a later message must pass the parked one.
  await inboxd.call('PATCH', '/handlers/ledger', { when_parked: 'skip' })
  answer = 200
  await until(async () => {
    await post(inboxd, { id: 'newest' + Date.now(), type: 'paid', key: 'a', body: { at: 1700000030 } })
    return (await count('DONE')).filter(d => d.handler === 'ledger').length > 1
  })

  const page = await open(t, inboxd, { token: await inboxd.token('operate'), allow: refusedJob })
  const dialog = page.getByRole('dialog')
  const late = dialog.getByText('books has parked as late, which can')
  const order = dialog.getByText('Old events can overwrite newer ones')
  for (const path of ['/messages/' + message, '/messages?source=shop'])
    await t.test(path + ' selects a late event only on request', async () => {
      await page.goto('/console' + path)
      await page.getByRole('button', { name: 'Replay…' }).click()
      await dialog.getByRole('checkbox', { checked: true }).first().waitFor()
      assert.equal(await dialog.getByLabel('books').isChecked(), false)
      if (path.includes('?'))
        await dialog.getByText(await refusalOf(inboxd, { failed: true, source: 'shop' })).waitFor()
      await order.waitFor()
      assert.equal(await late.count(), 0)
      await dialog.getByLabel('books').check()
      await late.waitFor()
      await lookAround(page, 'replay-late')
      await dialog.getByLabel('ledger').uncheck()
      await order.waitFor({ state: 'hidden' })
    })

  for (const [name, note] of Object.entries({ books: late, ledger: order }))
    await t.test('the retry on the page Parked: ' + name, async () => {
      await page.goto('/console/parked?handler=' + name)
      await page
        .getByRole('button', { name: /^Retry/ })
        .first()
        .click()
      await note.waitFor()
    })
})

test('Parked shows why deliveries are retried, and only the keys at which something waits', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const { url } = await handler(t, () => fails)
  await inboxd.call('POST', '/handlers', { name: 'ledger', url, sources: ['shop'], ordering: 'key' })
  for (const [n, key] of [...'abcdefghh'].entries()) await post(inboxd, { id: 'evt_' + n, type: 'paid', key })
  await until(async () => (await inboxd.call('GET', '/handlers/ledger/blocked')).items.length === 8)
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/parked' })
  await page.getByText('Blocked ordering keys').waitFor()
  assert.deepEqual(await page.locator('.held li > a').allTextContents(), ['h'])
  await page.getByRole('link', { name: 'answered 503' }).waitFor()
  await lookAround(page, 'parked-retried')
})
