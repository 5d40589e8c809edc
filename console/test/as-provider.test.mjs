// Signing as the provider: the form's question, the setting, and the ping's note.
import assert from 'node:assert/strict'
import { handler, look, open, start } from './inboxd.mjs'
import { test } from './suite.mjs'

test('an admin lets inboxd sign as the provider, and is told where it can’t', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  await inboxd.call('POST', '/sources', { name: 'payments', provider: 'stripe', mock: true })
  await inboxd.call('POST', '/sources', { name: 'chat', provider: 'discord', mock: true })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers' })

  await page.getByRole('link', { name: 'Create a handler' }).click()
  await page.getByLabel('Name').fill('app')
  await page.getByLabel('URL').fill(service.url)
  await page.getByLabel('For the provider').check()
  await page.getByLabel('all, including future sources').check()
  await look(page, 'as-provider')
  await page.getByRole('button', { name: 'Create' }).click()
  await page.getByText('only the provider has the private key').first().waitFor()
  await page.getByRole('button', { name: 'Ping' }).click()
  await page.getByText('signed with the secret of the source payments').waitFor()

  await page.getByRole('link', { name: 'Open app' }).click()
  await page.getByRole('tab', { name: 'Settings' }).click()
  await page.getByText('only the provider has the private key').waitFor()
  await page.getByRole('button', { name: 'Change…', exact: true }).click()
  await page.getByText('Advanced: backoff').click()
  await page.getByLabel('Sign as the provider').selectOption('no')
  await page.getByRole('button', { name: /^Save/ }).click()
  await page.getByText('only the provider has the private key').waitFor({ state: 'detached' })
  assert.equal((await inboxd.call('GET', '/handlers/app')).as_provider, undefined)
})

test('an admin is warned when a handler can get a password', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  await inboxd.call('POST', '/sources', { name: 'billing', provider: 'chargebee', mock: true })
  await inboxd.call('POST', '/handlers', { name: 'app', url: service.url, sources: ['billing'] })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/app?tab=settings' })
  await page.getByRole('button', { name: 'Change…', exact: true }).click()
  await page.getByText('Advanced: backoff').click()
  await page.getByLabel('Sign as the provider').selectOption('yes')
  await page.getByRole('button', { name: /^Save/ }).click()
  await page.getByText('the password or token of the source billing').waitFor()
  await look(page, 'as-provider-password')
})
