// Parked deliveries: from an outage to a job, and what a job did.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { lockClipboard, test } from './suite.mjs'

const hostile = `<img src=x onerror=alert(1)>'; echo "$(id)" \`id\` ${'x'.repeat(300)}`

test('an outage is one line, and three clicks retry it', async t => {
  const inboxd = await start(t)
  let mended = false
  const tax = await handler(t, r =>
    mended || r.headers['inbox-test'] === '1'
      ? 200
      : r.body.includes('"n":1')
        ? [503, '<h1>Maintenance</h1>']
        : [500, '{"error": "no tax rate for <b>DE</b>"}']
  )
  const books = await handler(t, () => (mended ? 200 : [422, hostile]))
  await shop(inboxd)
  const register = (name, url, more = {}) =>
    inboxd.call('POST', '/handlers', { name, url, sources: ['shop'], permanent_statuses: [422, 500, 503], ...more })
  await register('tax', tax.url)
  await register('books', books.url, { ordering: 'key', message_types: ['invoice.paid', '<*'] })
  const types = ['invoice.paid', 'charge.refunded', hostile]
  for (let n = 0; n < 12; n++)
    await post(inboxd, { id: `m${n}`, type: types[n % 3], key: 'order 1', body: { n: n % 4 } })
  await until(
    async () => (await inboxd.call('GET', '/parked')).items.reduce((n, c) => n + c.deliveries.count, 0) === 13
  )

  const token = await inboxd.token('operate')

  // From any page: the menu, the cause, the dialog.
  const page = await open(t, inboxd, { token, at: '/messages' })
  await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Parked' }).click()
  const group = page.getByRole('region', { name: 'tax' })
  await group.getByRole('button', { name: 'Ping' }).click()
  await group.getByText('Answered 200').waitFor()
  await lookAround(page, 'parked')
  await group.getByRole('button', { name: 'Retry 9…' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('button', { name: 'Retry 9' }).waitFor()
  await look(page, 'parked-dialog')

  // The command takes exactly the same.
  const command = (await dialog.locator('.command code').textContent()) ?? ''
  assert.equal(
    command,
    'inboxd replay --status parked --handler tax --last-error-class status --last-response-status 500'
  )
  const plan = JSON.parse(
    await inboxd.run(...pasted(command), '--dry-run', '--json', '--url', inboxd.url, '--token', token)
  )
  assert.equal(plan.deliveries, 9)

  mended = true
  await dialog.getByRole('button', { name: 'Retry 9' }).click()
  await dialog.waitFor({ state: 'hidden' })
  await page.getByText('9 deliveries succeeded.').waitFor()
  await group.getByText('Maintenance').waitFor()
  await group.getByText('no tax rate').waitFor({ state: 'hidden' })
  await look(page, 'parked-after')
})

/** pasted returns the words that a shell makes of a command. */
const pasted = (command, shell = 'sh') =>
  execFileSync(shell, ['-c', command.replace(/^inboxd/, `printf '%s\\n'`)], { encoding: 'utf8' })
    .trimEnd()
    .split('\n')

test('a job links to the list only with its whole filter', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/jobs' })
  const link = page.getByRole('link', { name: 'Messages that match now' })
  const show = async filter => {
    const job = await inboxd.call('POST', '/jobs', { action: 'retry', filter })
    await page.goto(`/console/jobs/${job.id}`)
    return (await page.locator('.command').textContent()).trim()
  }
  assert.equal(await show({ last_response_status: 0 }), 'inboxd replay --status parked --last-response-status 0')
  assert.equal(await link.count(), 0)
  await show({ tenant: 'acme', message_id: 'evt_1', failed: true })
  const [request] = await Promise.all([page.waitForRequest(/v1\/messages\?/), link.click()])
  assert.equal(new URL(request.url()).search, '?status=MANUAL_REQUIRED%2CFAILED&message_id=evt_1&tenant=acme&limit=50')
  await page.getByRole('button', { name: 'Remove the filter Tenant' }).waitFor()
})

test('a command is safe to paste, whatever a type is called', async t => {
  const inboxd = await start(t)
  const token = await inboxd.token('operate')
  const page = await open(t, inboxd, { token, at: '/jobs' })
  const commandFor = async message_type => {
    const job = await inboxd.call('POST', '/jobs', { action: 'done', filter: { message_type } })
    await page.goto(`/console/jobs/${job.id}`)
    return await page.locator('.command').textContent()
  }
  for (const type of [
    hostile,
    "it's",
    '-rf',
    '$HOME',
    'a\\b',
    "a\\'; echo b #",
    '*',
    '~',
    '!!',
    'a;b',
    '=sh',
    'Zürich'
  ]) {
    const command = await commandFor(type)
    for (const shell of ['sh', 'zsh', 'fish'])
      assert.equal(pasted(command, shell).join(' ').replace('--type=', '--type '), `parked done --type ${type}`, shell)
  }
  // A terminal would take these for keys that the user pressed.
  for (const type of ['a\u0003\nid\n', 'a\u001b[200~', 'a\u202eb'])
    assert.equal(await commandFor(type), 'This can’t be written safely as a command.')
})

test('a sender’s control characters never reach the clipboard', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await post(inboxd, { id: 'evt', type: 'a\u202eb', body: { 'a\u009b': '\u009b2J\u007f' } })
  const { id } = (await inboxd.call('GET', '/messages')).items[0]
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: `/messages/${id}` })
  await lockClipboard(t)
  const copied = async name => {
    await page.evaluate(() => navigator.clipboard.writeText(''))
    await page.getByRole('button', { name }).click()
    await until(async () => (await page.evaluate(() => navigator.clipboard.readText())) !== '')
    return await page.evaluate(() => navigator.clipboard.readText())
  }
  assert.doesNotMatch(await copied(/^"?a\u009b/), /\p{Cc}/u) // a name in the body copies its path
  const body = await copied('Copy the body')
  assert.doesNotMatch(body, /[\p{Cc}\u202e]/u)
  assert.equal(JSON.parse(body)['a\u009b'], '\u009b2J\u007f')
})

test('a job shows what it moved and what it skipped', async t => {
  const inboxd = await start(t)
  const books = await handler(t, () => 500)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'books',
    url: books.url,
    sources: ['shop'],
    permanent_statuses: [500]
  })
  for (let n = 0; n < 120; n++) await post(inboxd, { id: `m${n}`, type: 'invoice.paid' })
  await until(async () => (await inboxd.call('GET', '/parked')).items[0]?.deliveries.count === 120)
  const token = await inboxd.token('operate')
  const empty = await open(t, inboxd, { token, at: '/jobs' })
  await empty.getByRole('heading', { name: 'There are no jobs' }).waitFor()
  await look(empty, 'jobs-empty')

  // One a second, so there is time to act on one that is still to come, and to cancel.
  const filter = { handler: 'books' }
  const job = await inboxd.call('POST', '/jobs', { action: 'discard', pace: 1, filter, reason: hostile })
  const parked = (await inboxd.call('GET', '/deliveries?status=MANUAL_REQUIRED&limit=500')).items
  const next = parked.at(-4)
  await inboxd.call('POST', `/deliveries/${next.id}/done`, { claim_seq: next.claim_seq })
  const page = await open(t, inboxd, { token, at: '/jobs' })
  await page.getByRole('link', { name: 'Discard parked deliveries at books' }).click()
  await page.getByRole('progressbar').waitFor()
  await look(page, 'job-running')
  await until(async () => (await inboxd.call('GET', `/jobs/${job.id}`)).moved > 3)
  await page.getByRole('button', { name: 'Cancel…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel the job' }).click()
  await page.getByText('Cancelled').waitFor()
  await page.getByRole('region', { name: 'Discarded' }).getByRole('cell', { name: 'Discarded' }).first().waitFor()
  await lookAround(page, 'job')
  await page.goto('/console/jobs')
  await page.getByText('Cancelled').waitFor()
  await lookAround(page, 'jobs')
})

test('the role read gets no actions', async t => {
  const inboxd = await start(t)
  const books = await handler(t, () => 500)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'books',
    url: books.url,
    sources: ['shop'],
    permanent_statuses: [500]
  })
  const token = await inboxd.token('read')
  const page = await open(t, inboxd, { token, at: '/parked' })
  await page.getByRole('heading', { name: 'Nothing is parked' }).waitFor()
  await look(page, 'parked-empty')
  await post(inboxd, { id: 'm', type: 'invoice.paid' })
  await page.getByText('answered 500').waitFor()
  const main = page.getByRole('main')
  assert.equal(await main.getByRole('button').count(), 0)
  await page.getByRole('link', { name: 'books' }).click()
  await page.getByRole('heading', { name: 'Latest failures' }).waitFor()
  await page.getByText('answered 500').first().waitFor()
  // Apart from the chart's ranges and Copy, the only buttons open the finding's explanation.
  await main.getByRole('button', { name: 'Show details' }).waitFor()
  const buttons = main.locator('button:not([aria-pressed], .copy, .problem)')
  assert.deepEqual(await buttons.allTextContents(), ['Show details'])
  await look(page, 'handler-read')
})
