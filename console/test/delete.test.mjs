// Deleting a handler that has a backlog, or whose name is used again.
import assert from 'node:assert/strict'
import { lookAround, open, start } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { settle } from './walk.mjs'

test('a backlog is discarded only if the admin says so', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', url: 'http://127.0.0.1:1', sources: ['shop'], paused: true })
  await post(inboxd, { id: 'a', type: 'order.paid' })
  const page = await open(t, inboxd, {
    token: await inboxd.token('admin'),
    at: '/handlers/books?tab=settings',
    allow: /status of (404|409)/
  })

  await page.getByRole('button', { name: 'Delete…' }).click()
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByText('The handler books has 1 unfinished delivery').waitFor()
  await lookAround(page, 'handler-delete')
  assert.equal((await inboxd.call('GET', '/handlers')).items.length, 1)

  await page.getByLabel('Discard unfinished deliveries, also those that arrive before you confirm').check()
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByRole('heading', { name: 'There are no handlers' }).waitFor()
})

test('a dialog and the audit tell a handler from a later one with its name', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const create = () => inboxd.call('POST', '/handlers', { name: 'books', pull: true, sources: ['shop'] })
  await create()
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/books?tab=settings' })
  await page.getByRole('button', { name: 'Delete…' }).click()

  await page.evaluate(() => Object.defineProperty(document, 'hidden', { value: true })) // the page stops polling
  await settle(page)
  await inboxd.call('DELETE', '/handlers/books')
  await create()
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByText('Another one has the name books now').waitFor()
  assert.equal((await inboxd.call('GET', '/handlers')).items.length, 1)

  await page.goto('/console/audit?object=books')
  const links = page.getByRole('link', { name: 'books', exact: true })
  await links.first().waitFor()
  assert.equal(await links.count(), 1)
})
