// Pull handlers: the form that creates one, its page, and its rows in the lists.
import assert from 'node:assert/strict'
import { look, open, start } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('an admin creates a pull handler, and sees whether a worker polls', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers' })
  await page.getByRole('link', { name: 'Create a handler' }).click()
  await page.getByLabel('For inboxd').check()
  await page.getByRole('checkbox', { name: 'shop' }).check()
  await page.getByLabel('Name').fill('worker')
  await page.getByLabel('Pull handler').check()
  await page.getByLabel('URL').first().waitFor({ state: 'detached' })
  await look(page, 'pull-new')
  await page.getByRole('button', { name: 'Create' }).click()
  await page.getByText('inboxd tokens create worker --pull worker').waitFor()

  await post(inboxd, { id: 'm1', type: 'invoice.paid' })
  await page.getByRole('link', { name: 'Open worker' }).click()
  await page.getByRole('button', { name: 'No worker is polling' }).click()
  await page.getByText('no worker has ever polled').waitFor()
  assert.equal(await page.getByRole('button', { name: 'Ping' }).count(), 0)
  await page.getByRole('tab', { name: 'Settings' }).click()
  await page.getByText('none: workers pull').waitFor()
  assert.equal(await page.getByRole('button', { name: /Ping|Credentials/ }).count(), 0)
  assert.equal(await page.getByText('Concurrency', { exact: true }).count(), 0)
  await look(page, 'pull-handler')

  await inboxd.call('POST', '/handlers/worker/pull', { wait: '1m' })
  await page.getByText('no worker has ever polled').waitFor({ state: 'detached' })
  await page.getByRole('tab', { name: 'Activity' }).click()
  await page.locator('.figures > div', { hasText: 'Latest poll' }).locator('time').waitFor()
  await page.goto('/console/handlers')
  await page.getByRole('row', { name: /^worker.*pulled by workers/ }).waitFor()
  await inboxd.call('POST', '/tokens', { name: 'batch', pull: 'worker' })
  await page.goto('/console/tokens')
  await page.getByRole('row', { name: /^batch pull .*handlers worker/ }).waitFor()
})
