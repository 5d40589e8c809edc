// The forms and dialogs of sources and handlers do what they have shown, and no button of theirs is a dead end.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { rootCertificates } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, secret, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { dialogsOf, filled, settle, visit } from './walk.mjs'

/** @typedef {import('playwright-core').Locator} Locator */

// What to type into the fields for which a slightly higher number won't do.
const texts = {
  URL: 'http://127.0.0.1:9/moved/{type}',
  'Signed URL': 'https://app.example/signed',
  'Public URL': 'https://hooks.example/billing',
  'Default content type': 'text/plain',
  'Permanent statuses': '400 422',
  'Ignore unrouted': 'ping',
  'Tenant key': '{json:tenant}',
  'Allowed networks': '127.0.0.1',
  'Lookup keys': '{json:order}',
  'Sheet settings': '{"timestamp": {"tolerance": "7m"}}',
  'Message retention': '50', // longer than both other periods
  Retries: '50', // the default is the maximum
  'Maximum age': '24h',
  Delay: '5s',
  Jitter: '0.5'
}

/** change gives a field another value. */
async function change(/** @type {Locator} */ field, /** @type {string} */ label) {
  const value = await field.inputValue()
  const options = await field.locator('option').evaluateAll(all => all.map(o => o.getAttribute('value')))
  if (options.length > 0) return await field.selectOption(options.find(option => option !== value) ?? '')
  const next = value === '' ? '7' : value.replace(/\d+/, n => String(Number(n) + 2))
  await field.fill(texts[label] ?? next)
}

/** fieldsOf returns the values of a form's fields by their labels. */
const fieldsOf = (/** @type {Locator} */ form) =>
  form.locator('.fields label').evaluateAll(all => {
    const textOf = label => label.querySelector('input, select, textarea').value
    return Object.fromEntries(all.map(label => [label.firstChild?.textContent?.trim(), textOf(label)]))
  })

/** changedKeys compares two objects of the API, apart from what follows from their settings or their traffic. */
function changedKeys(before, after) {
  const derived =
    /^(updated_at|health|refusing|breaker$|warnings|effective|testable|signature_lifetime|sheet_lookup_keys)/
  const keys = new Set([...Object.keys(before), ...Object.keys(after)])
  const isSourceURL = key => key === 'url' && 'provider' in before
  return [...keys].filter(key => !derived.test(key) && !isSourceURL(key) && !isDeepStrictEqual(before[key], after[key]))
}

/** changeEachSetting saves a change of each setting in turn, and returns the labels of the previews. */
async function changeEachSetting(t, inboxd, at) {
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow: /422/ })
  await visit(page, at + '?tab=settings')
  const section = page.getByRole('region', { name: 'Settings', exact: true })
  const edit = section.getByRole('button', { name: 'Change…' })
  const save = section.locator('footer .primary:enabled')
  const openForm = async () => {
    await edit.click()
    await section.locator('form details').evaluateAll(all => all.map(details => details.setAttribute('open', '')))
    return await fieldsOf(section)
  }

  const previews = {}
  let shown = await openForm()
  for (const label of Object.keys(shown)) {
    const before = await inboxd.call('GET', at)
    const field = section.locator('.fields label').nth(Object.keys(shown).indexOf(label))
    await change(field.locator('input, select, textarea'), label)
    if (isDeepStrictEqual(await fieldsOf(section), shown)) continue // an earlier change has set that value
    await save.waitFor()
    const promised = await section.locator('.compare tbody th').allTextContents()
    if (label === 'Message retention') await look(page, 'settings-preview')
    await save.click()
    await edit.or(section.getByRole('alert')).waitFor()
    assert.deepEqual(await section.getByRole('alert').allTextContents(), [], `${at}: ${label} isn't saved`)

    const changed = changedKeys(before, await inboxd.call('GET', at))
    assert.equal(promised.length, changed.length, `${at}: ${label} promises ${promised}, and changes ${changed}`)
    await openForm()
    const was = shown
    shown = await until(async () => {
      const now = await fieldsOf(section)
      return now[label] !== was[label] && now
    })
    const differing = Object.keys(shown).filter(name => name in was && shown[name] !== was[name])
    assert.deepEqual(promised.toSorted(), differing.toSorted(), `${at}: the preview of ${label}`)
    previews[label] = promised
  }
  return previews
}

test('the preview of each setting of a source has all that changes', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'billing', provider: 'stripe', mock: true })
  const previews = await changeEachSetting(t, inboxd, '/sources/billing')
  assert.deepEqual(previews['Message retention'], ['Message retention', 'Outcome retention', 'Deduplication window'])
})

test('the preview of each setting of a handler has all that changes', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'billing', provider: 'stripe', mock: true })
  const dependent = {
    message_types: ['invoice.paid'],
    type_in_url: true,
    max_concurrency: 50,
    url: 'http://127.0.0.1:9/{type}'
  }
  await inboxd.call('POST', '/handlers', { name: 'app', sources: ['billing'], paused: true, ...dependent })
  const previews = await changeEachSetting(t, inboxd, '/handlers/app')
  assert.deepEqual(previews['Sign as the provider'], ['Sign as the provider', 'Check the answer'])
  assert.ok(previews['Pass rejected messages'].includes('Maximum concurrency'))
})

test('each dialog of a source can be confirmed, and its defaults keep the provider’s requests working', async t => {
  const inboxd = await start(t)
  const access = { path_token: 'a-token-of-the-provider', username: 'meta', password: 'Hn6wB2eR9tKc4VyM' }
  const secrets = [secret, 'verify_token=Lm5RbW7cYd2HfJ9s']
  await inboxd.call('POST', '/sources', { name: 'meta', provider: 'meta', secrets, access })
  const url = `${inboxd.public}/in/meta/${access.path_token}`
  const authorization = 'Basic ' + btoa(`${access.username}:${access.password}`)
  let events = 0
  const send = async key => {
    const body = JSON.stringify({ object: 'page', entry: [{ id: String(++events) }] })
    const signature = 'sha256=' + createHmac('sha256', key).update(body).digest('hex')
    return (await fetch(url, { method: 'POST', body, headers: { authorization, 'X-Hub-Signature-256': signature } }))
      .status
  }
  const handshake = async token => {
    const query = `?hub.mode=subscribe&hub.challenge=1&hub.verify_token=${token}`
    return (await fetch(url + query, { headers: { authorization } })).status
  }
  assert.deepEqual([await send(secret), await send('a stranger’s secret'), await send(secret)], [200, 401, 200])
  await until(async () => (await inboxd.call('GET', '/quarantine')).items.length === 1)

  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  const endsOnPurpose = /Delete|Retire|Verify|Settings: Change/
  const pages = ['/quarantine', '/sources/meta?tab=settings']
  const confirmed = []
  for await (const { name, box, submit, reopen } of dialogsOf(page, pages, { only: n => !endsOnPurpose.test(n) })) {
    // First the defaults, and then each choice other than the overlap.
    const choices = box.locator('input[type=checkbox], select:not([name=overlap])')
    const count = await choices.count()
    for (let choice = -1; choice < count && (choice < 0 || (await reopen())); choice++) {
      const chosen = choices.nth(choice)
      if (choice >= 0) await ((await chosen.getAttribute('type')) ? chosen.check() : chosen.selectOption({ index: 1 }))
      for (const field of await box.locator('[required]').all()) {
        const value = (await field.getAttribute('name')) === 'keys' ? '{json:object}' : `Zq3kT8vN1xLm5RbW${events}`
        if ((await field.inputValue()) === '') await field.fill(value)
      }
      if (name.startsWith('/quarantine')) await box.getByText('may be a stranger').waitFor()
      if (name.endsWith('Replace…') && choice === 0) await look(page, 'secret-by-name')
      await submit.click()
      await until(async () => !(await box.isVisible()) || (await box.getByRole('alert').isVisible()))
      assert.deepEqual(await page.locator('dialog[open] [role=alert]').allTextContents(), [], name)
      assert.deepEqual([await send(secret), await handshake('Lm5RbW7cYd2HfJ9s')], [200, 200], `${name}, ${choice}`)
      confirmed.push(name)
    }
  }
  for (const button of ['Replace the secret…', 'Change the path token…', 'Change the password…', 'Replace…', 'Add…'])
    assert.ok(confirmed.join().includes(button), `the walk has missed ${button}`)

  const { items } = await inboxd.call('GET', '/sources/meta/secrets')
  assert.equal(items.filter(s => s.name === 'verify_token').length, 4, 'the first, two successors, and one more')
  assert.equal((await inboxd.call('GET', '/sources/meta')).access.path_token, false)
  await visit(page, '/sources/meta?tab=settings')
  assert.equal(await page.getByRole('rowheader', { name: 'Verify token' }).count(), 4)
  await look(page, 'source-secrets')
})

test('no other dialog of a source or handler fails with its defaults, or changes a setting unasked', async t => {
  const { inboxd } = await filled(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  const pages = ['/sources/billing?tab=settings', '/handlers/app?tab=settings']
  const isForm = /Settings: Change|Subscription|Transform/
  const only = name => name.endsWith('…') && !isForm.test(name) && !/Delete|URL for|Cancel the check/.test(name)
  // What each dialog is for. The others may change nothing of the object.
  const purposes = { secret: /^secret_count$/, 'remove the key': /^has_api_key$/, pause: /^pause/ }
  let confirmed = 0
  for await (const { at, name, box, submit } of dialogsOf(page, pages, { only })) {
    const object = at.replace(/\?.*/, '')
    const before = await inboxd.call('GET', object)
    for (const field of await box.locator('[required]').all()) await field.fill(`whsec_Zq3kT8vN1xLm5RbW7cY${confirmed}`)
    if (name.includes('API key')) await box.getByLabel('API key').fill('rk_test_of_another_day')
    await submit.click()
    await until(async () => !(await box.isVisible()) || (await box.getByRole('alert').isVisible()))
    assert.deepEqual(await page.locator('dialog[open] [role=alert]').allTextContents(), [], name)

    const purpose = Object.entries(purposes).find(([button]) => name.toLowerCase().includes(button))?.[1]
    const unasked = changedKeys(before, await inboxd.call('GET', object)).filter(key => !purpose?.test(key))
    assert.deepEqual(unasked, [], name)
    confirmed++
  }
  assert.ok(confirmed >= 10, `the walk has found only ${confirmed} dialogs`)
})

test('new credentials can keep the certificate authority', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const [ca] = rootCertificates
  const credentials = { bearer: 'the first token', tls: { ca } }
  await inboxd.call('POST', '/handlers', { name: 'app', url: 'https://127.0.0.1:9/', sources: ['shop'], credentials })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/app?tab=settings' })
  await page.getByRole('button', { name: 'Credentials…' }).click()
  await page.getByLabel('Token', { exact: true }).fill('the second token')
  await page.getByLabel('Certificate authority').fill(ca)
  await page.getByRole('button', { name: 'Change', exact: true }).click()
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
  assert.deepEqual((await inboxd.call('GET', '/handlers/app')).credentials, { bearer: true, tls: { own_ca: true } })
})

test('a source’s row still leads to the secret after another wrong one', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const rotate = secret => inboxd.call('POST', '/sources/shop/secrets/rotate', { secret, overlap: '0s' })
  const kinds = async () => (await inboxd.call('GET', '/sources/shop')).health.findings.map(f => f.kind)
  await rotate('Zq3kT8vN1xLm5RbW7cYd2HfJ')
  await assert.rejects(post(inboxd, { id: 'evt_1', type: 'paid' }))
  await until(async () => (await kinds()).includes('source_refusing'))
  await rotate('Hn6wB2eR9tKc4VyM8aXs3DgL')
  await until(async () => (await kinds()).includes('source_unconfirmed'))

  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/shop' })
  const replace = page.locator('.findings').getByRole('button', { name: 'Replace the secret…' })
  await replace.waitFor()
  await lookAround(page, 'source-unconfirmed')
  await replace.click()
  await page.getByLabel('New secret').fill(secret)
  await page.getByRole('button', { name: 'Replace', exact: true }).click()
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
  await post(inboxd, { id: 'evt_1', type: 'paid' })

  await inboxd.call('PATCH', '/sources/shop', { enabled: false })
  await visit(page, '/sources/shop')
  await page.locator('.figures time').waitFor()
  assert.equal(await page.getByRole('button', { name: 'Send a test event…' }).count(), 0, 'it would be refused')
})

test('a subscription’s form saves a type that is split, and shows the warnings that come with it', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await shop(inboxd)
  await shop(inboxd, 'mail')
  await inboxd.call('POST', '/handlers', { name: 'oncall', url: app.url + 'oncall', sources: ['inboxd'] })
  const subscription = { sources: ['shop'], message_types: ['a,b'] }
  await inboxd.call('POST', '/handlers', { name: 'app', url: app.url, ...subscription })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/app?tab=settings' })
  const section = page.getByRole('region', { name: 'Subscription', exact: true })
  await section.getByRole('button', { name: 'Test and change…' }).click()
  await section.getByLabel('Message types').fill('a\nb')
  // What a colleague adds meanwhile stays, in a field that the user changes and in another one.
  const sources = ['shop', 'mail']
  await inboxd.call('PATCH', '/handlers/app', { sources, message_types: ['a,b', 'c'] })
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))) // the page polls at once
  await settle(page)
  await section.getByRole('button', { name: 'Save 1 change' }).click()
  await section.getByText('Receives').waitFor()
  const saved = await inboxd.call('GET', '/handlers/app')
  assert.deepEqual([saved.sources, saved.message_types], [sources, ['c', 'a', 'b']])

  await section.getByRole('button', { name: 'Test and change…' }).click()
  await section.getByRole('checkbox', { name: 'inboxd' }).check()
  await section.getByText('The handler app gets incident.opened').waitFor()
})
