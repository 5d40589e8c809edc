// The pages Tokens and Audit.
import assert from 'node:assert/strict'
import { look, lookAround, open, start } from './inboxd.mjs'
import { seed } from './seed.mjs'
import { test } from './suite.mjs'

test('a token is created, used and revoked', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, {
    token: await inboxd.token('admin'),
    at: '/tokens',
    allow: /status of (401|409|422)/
  })
  const make = async (name, role) => {
    await page.getByRole('button', { name: 'Create a token…' }).click()
    await page.getByLabel('Name of').fill(name)
    await page.getByRole('radio', { name: role }).check()
    await page.getByRole('textbox', { name: 'Sources' }).fill('shop-*, billing')
    await page.getByLabel('Valid until').fill('2099-12-31')
  }
  const handlers = page.getByRole('textbox', { name: 'Handlers' })
  await make('on-call', 'operate')
  await page.getByRole('button', { name: 'Create the token' }).click()
  await page.getByText('is required if the sources are limited').waitFor()
  await handlers.fill('*')
  await lookAround(page, 'tokens-make')
  await page.getByRole('button', { name: 'Create the token' }).click()
  const text = (await page.getByText(/^inboxd_/).textContent()) ?? ''
  await lookAround(page, 'tokens')
  const who = await fetch(inboxd.url + '/api/v1/session', { headers: { Authorization: 'Bearer ' + text } })
  const { name, role, sources, expires_at } = await who.json()
  assert.deepEqual([name, role, sources], ['on-call', 'operate', ['shop-*', 'billing']])
  assert.ok(expires_at.startsWith('2099-12-31') || expires_at.startsWith('2100-01-01'), expires_at)

  await make('on-call', 'admin')
  await handlers.fill('*')
  await page.getByRole('button', { name: 'Create the token' }).click()
  await page.getByText('The name is taken').waitFor()
  assert.ok(await page.getByRole('radio', { name: 'admin' }).isChecked(), 'the choice is lost')
  await page.getByRole('button', { name: 'Cancel' }).click()

  await page
    .getByRole('row', { name: /on-call/ })
    .getByRole('button', { name: 'Revoke…' })
    .click()
  await page.getByRole('button', { name: 'Revoke', exact: true }).click()
  await page.getByText('1 revoked or expired').click()
  await page.getByRole('row', { name: /on-call.*Revoked/ }).waitFor()
  const refused = await fetch(inboxd.url + '/api/v1/session', { headers: { Authorization: 'Bearer ' + text } })
  assert.equal(refused.status, 401)
})

test('the audit shows who changed what', async t => {
  const inboxd = await start(t)
  await seed(t, inboxd)
  const expression = 'body.note == "<img src=x onerror=alert(1)>"'
  await inboxd.call('PATCH', '/handlers/books', { expression, concurrency: 3 })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/audit' })
  const row = page.getByRole('row', { name: /Handler books changed/ })
  await row.getByText('expression, concurrency').click()
  await row.getByText(expression.replaceAll('"', '\\"')).waitFor()
  await lookAround(page, 'audit')
  await row.getByRole('link', { name: 'books' }).click()
  await page.getByRole('heading', { name: 'books', exact: true }).waitFor()
  await page.goBack()

  await page.getByLabel('Action').selectOption('Source created')
  await page.getByRole('row', { name: /Source shop created/ }).waitFor()
  await row.waitFor({ state: 'detached' })
  await page.getByLabel('Name or number').fill('billing')
  await page.getByLabel('Name or number').press('Enter')
  await page.getByRole('row', { name: /Source shop created/ }).waitFor({ state: 'detached' })
  await page.getByRole('row', { name: /Source billing created/ }).waitFor()
  const today = new Date().toLocaleDateString('sv', { timeZone: 'America/New_York' }) // the browser's zone
  await page.getByLabel('To', { exact: true }).fill(today)
  await page.getByRole('row', { name: /Source billing created/ }).waitFor()
  await page.getByLabel('To', { exact: true }).fill('2020-01-01')
  await page.getByText('No changes match these filters.').waitFor()
  await look(page, 'audit-none')
})

test('what the role does not allow is not offered', async t => {
  const inboxd = await start(t)
  const team = { sources: ['shop-*'], handlers: ['*'] }
  for (const token of [await inboxd.token('operate'), await inboxd.token('admin', team)]) {
    const page = await open(t, inboxd, { token, at: '/tokens' })
    await page.getByRole('heading', { name: 'No such page' }).waitFor()
    assert.equal(await page.getByRole('link', { name: 'Tokens' }).count(), 0)
  }
})
