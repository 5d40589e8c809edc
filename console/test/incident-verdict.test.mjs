// The verdict on a closed incident, in the chat and in the list. An incident closes only after a minute.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('a deleted handler’s discards need action until they are replayed', async t => {
  const inboxd = await start(t)
  const down = await handler(t, () => 503)
  const oncall = await handler(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  await inboxd.call('POST', '/handlers', { name: 'oncall', url: oncall.url, sources: ['inboxd'] })
  await inboxd.call('POST', '/handlers', { name: 'books', url: down.url, sources: ['code'] })
  await inboxd.send('code', '--count', '12')
  await inboxd.call('DELETE', '/handlers/books?discard_unfinished=true')

  const notices = () => oncall.received.map(request => JSON.parse(request.body))
  const closing = await until(() => notices().find(n => n.type === 'incident.closed' && n.handler === 'books'))
  assert.deepEqual([closing.needs_action, closing.discarded, closing.deleted], [true, 12, 'books~2'])

  const token = await inboxd.token('admin')
  const page = await open(t, inboxd, { token, at: '/incidents', allow: /404.*\/handlers\/books(~2)?$/ })
  const line = page.getByRole('row').filter({ has: page.getByRole('link', { name: 'Handler books' }) })
  await line.getByText('Action needed').waitFor()
  await line.getByRole('button').click()
  await page.getByRole('list', { name: 'What still needs you' }).getByText('12 deliveries were discarded').waitFor()
  await lookAround(page, 'incident-action-needed')
  // If the failure has opened the incident before the deletion, the two have different titles.
  await line.getByRole('link', { name: /^(Show what is left|Deliveries were discarded)$/ }).click()
  await page.getByText('All 12 matches').waitFor()

  // Earlier notices link to the handler's page.
  await page.goto('/console/handlers/books')
  await page.getByRole('heading', { name: 'This handler was deleted' }).waitFor()
  assert.equal(await page.getByRole('alert').getByText('Not found').count(), 0)
  await lookAround(page, 'handler-deleted')
  await page.getByRole('link', { name: 'Show its discarded messages' }).click()
  await page.getByText('All 12 matches').waitFor()

  // The links stay with the deleted handler when its successor takes the name.
  await inboxd.call('POST', '/handlers', { name: 'books', url: (await handler(t)).url, sources: ['code'] })
  await page.goto('/console/incidents')
  await line.getByRole('link', { name: 'Handler books' }).click()
  await page.getByRole('heading', { name: 'This handler was deleted' }).waitFor()
  await page.goBack()
  await line.getByRole('link', { name: /^(Show what is left|Deliveries were discarded)$/ }).click()
  await page.getByText('All 12 matches').waitFor()

  const filter = { handler: closing.deleted, status: 'DISCARDED' }
  await inboxd.call('POST', '/jobs', { action: 'replay', filter, to_handler: 'books' })
  await page.goto('/console/incidents')
  await line.getByText('Resolved').waitFor()
})
