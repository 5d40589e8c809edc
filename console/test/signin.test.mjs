// Tests sign-in, and the behavior of a page when its session ends.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { createInterface } from 'node:readline'
import { look, lookAround, open, start } from './inboxd.mjs'
import { provider } from './openid.mjs'
import { test } from './suite.mjs'

const refused = /status of 401/

test('a token signs in, a wrong one is refused', async t => {
  const inboxd = await start(t)
  const token = await inboxd.token('read')
  const page = await open(t, inboxd, { at: '/messages', allow: /status of 4(01|31)/ })
  await page.getByLabel('Token').fill('inboxd_wrong')
  await page.getByRole('button', { name: 'Sign in' }).click()
  await page.getByText('The token is unknown, revoked or expired.').waitFor()
  await page.getByText('inboxd tokens create NAME --role admin').waitFor()
  await look(page, 'sign-in-refused')
  for (const [wrong, cause] of [
    [`“${token}”`, 'This isn’t a token.'],
    ['x'.repeat(100_000), 'The input is too long.']
  ]) {
    await page.getByLabel('Token').fill(wrong)
    await page.getByRole('button', { name: 'Sign in' }).click()
    await page.getByText(cause).waitFor()
    assert.equal(await page.getByRole('alert').count(), 1, cause)
  }
  await page.getByLabel('Token').fill(` ${token} `)
  await page.getByRole('button', { name: 'Sign in' }).click()
  await page.getByRole('heading', { name: 'Messages', exact: true }).waitFor()
  assert.equal(await page.evaluate(() => document.cookie), '', 'a script can read the session')
  await page.getByRole('button', { name: 'Sign out' }).click()
  await page.getByLabel('Token').waitFor()
  assert.equal((await page.request.get('/api/v1/session')).status(), 401)
})

test('the link of inboxd dev signs in once', async t => {
  const inboxd = await start(t)
  const flags = ['--existing', '--listen', '127.0.0.1:0', '--admin-listen', '127.0.0.1:0']
  const dev = spawn(inboxd.program, ['dev', '--dir', mkdtempSync(path.join(tmpdir(), 'dev-')), ...flags], {
    env: inboxd.env
  })
  t.after(() => dev.kill())
  let link = ''
  for await (const line of createInterface(dev.stdout)) {
    link = /http:\S+#once=\S+/.exec(line)?.[0] ?? ''
    if (link !== '') break
  }
  const page = await open(t, inboxd, { allow: refused })
  await page.goto(link)
  await page.getByText(/^dev-/).waitFor()
  assert.ok(!page.url().includes('once'), page.url())
  await page.goto('about:blank')
  await page.goBack()
  await page.getByText(/^dev-/).waitFor()
  assert.ok(!page.url().includes('once'), page.url())
  await page.context().clearCookies()
  await page.goto('about:blank')
  await page.goto(link)
  await page.getByText('The link is no longer valid.').waitFor()
  await page.getByLabel('Token').waitFor()
  await look(page, 'sign-in-link-used')
})

test('an OpenID provider is offered, and its refusal is explained', async t => {
  const away = 'http://127.0.0.1:9' // no server listens on this port
  const flags = ['--oidc-issuer', away, '--oidc-client-id', 'inboxd', '--oidc-roles', 'operators=operate']
  const inboxd = await start(t, ...flags)
  const page = await open(t, inboxd, { at: '/messages?status=DONE', allow: refused })
  await page.getByRole('link', { name: 'Sign in with 127.0.0.1:9' }).click()
  await page.getByText('You aren’t signed in.').waitFor()
  await lookAround(page, 'sign-in-oidc')
  assert.equal(page.url(), inboxd.url + '/console/messages?status=DONE', 'the place is lost')
})

test('a person comes back from an OpenID provider, whose name for the person stays text', async t => {
  const name = '<img src=x onerror=alert(1)>' + 'W'.repeat(100)
  const issuer = await provider(t, { preferred_username: name, groups: ['platform'] })
  const inboxd = await start(t, '--oidc-issuer', issuer, '--oidc-client-id', 'inboxd', '--oidc-roles', 'platform=admin')
  const page = await open(t, inboxd, { at: '/audit', allow: refused })
  await page.getByRole('link', { name: 'Sign in with' }).click()
  await page.getByRole('link', { name: 'It is me' }).click()
  await page.getByRole('row', { name: `Person ${name} signed in` }).waitFor()
  await lookAround(page, 'person-audit')
  await page.goto('/console/tokens')
  await page.getByRole('row', { name }).waitFor()
  await lookAround(page, 'person-tokens')
  assert.equal(await page.evaluate(() => document.images.length), 0)
})
