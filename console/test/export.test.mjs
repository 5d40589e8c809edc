// A list's export as CSV.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('the CSV has the rows and statuses that the list shows', async t => {
  const inboxd = await start(t)
  const accepts = await handler(t)
  const refuses = await handler(t, () => 418)
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'stripe', mock: true })
  await inboxd.call('POST', '/handlers', { name: 'books', url: accepts.url, sources: ['shop'] })
  const crm = { name: 'crm', url: refuses.url, sources: ['shop'], message_types: ['charge.*'] }
  await inboxd.call('POST', '/handlers', { ...crm, permanent_statuses: [418] })
  for (const [id, type] of [
    ['=1+1', 'charge.failed'],
    ['00123', 'charge.failed'],
    ['evt_3', 'invoice.paid']
  ])
    await inboxd.call('POST', '/sources/shop/test', { body_base64: btoa(JSON.stringify({ id, type })) })
  const listed = async at => (await inboxd.call('GET', at)).items
  await until(async () => (await listed('/messages?handler=books&status=DONE')).length === 3)
  await until(async () => (await listed('/deliveries?handler=crm&status=parked')).length === 2)
  const [parked] = await listed('/deliveries?handler=crm&status=parked')
  await inboxd.call('POST', `/deliveries/${parked.id}/discard`, { reason: 'fraud', claim_seq: parked.claim_seq })

  const page = await open(t, inboxd, { token: await inboxd.token('read') })
  const codes = {
    Done: 'DONE',
    Parked: 'MANUAL_REQUIRED',
    Discarded: 'DISCARDED',
    'Partly discarded': 'PARTLY_DISCARDED'
  }
  const cells = { '=1+1': "'=1+1", '00123': "'00123", evt_3: 'evt_3' }
  for (const query of [
    'handler=books',
    'handler=crm',
    'status=DISCARDED',
    'text=invoice',
    'key=00123',
    'key=evt_3&other_key=%3D1%2B1',
    'source=shop'
  ]) {
    await page.goto('/console/messages?' + query)
    const link = page.getByRole('link', { name: 'Export CSV' })
    const [saved] = await Promise.all([page.waitForEvent('download'), link.click()])
    assert.equal(saved.suggestedFilename(), 'messages.csv')
    const [, ...rows] = readFileSync(await saved.path(), 'utf8')
      .trimEnd()
      .split('\n')
    if (query.startsWith('key=')) rows.reverse() // a timeline begins with the oldest message

    const statuses = await page.locator('tbody td:first-child .status').allTextContents()
    const ids = await page.locator('td.main > small').allTextContents()
    assert.deepEqual(
      rows.map(row => row.split(',')).map(row => [row[2], row[5]]),
      ids.map((id, n) => [codes[statuses[n]], cells[id]]),
      query
    )
  }
  await lookAround(page, 'export-csv')

  const filter = { handler: 'books', status: 'DONE', message_type: 'invoice.paid' }
  const job = await inboxd.call('POST', '/jobs', { action: 'replay', filter })
  await page.goto('/console/jobs/' + job.id)
  await page.getByLabel('Add fields').fill('{json:type}, {json:id}')
  const link = page.getByRole('link', { name: 'Export CSV' })
  const [saved] = await Promise.all([page.waitForEvent('download'), link.click()])
  assert.match(readFileSync(await saved.path(), 'utf8'), /^.*\n.*Z,invoice\.paid,evt_3\n$/)
  await lookAround(page, 'export-job')
})
