// The forms that connect a provider and add an app: their size, their errors, and what their results say.
import assert from 'node:assert/strict'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { settle } from './walk.mjs'

const size = { width: 1280, height: 800 }

const button = (page, name) => page.getByRole('button', { name, exact: true })
const focused = element => element.and(element.page().locator(':focus')).waitFor()

async function assertOnFirstScreen(page, name, what) {
  const bottom = await button(page, name).evaluate(e => e.getBoundingClientRect().bottom + scrollY)
  assert.ok(bottom <= size.height, `${what}: the button ${name} ends at ${bottom} pixels`)
}

/** errorAt waits for an error, and returns its text if it describes the field and the field has the focus. */
async function errorAt(page, field) {
  await page.getByRole('alert').first().waitFor()
  const id = await field.getAttribute('aria-describedby')
  assert.ok(id, 'the error is not at the field')
  await focused(field)
  return await page.locator('#' + id).innerText()
}

async function beginApp(page, source, writtenFor, name, url) {
  await page.goto('/console/handlers?new=1&source=' + source)
  await page.getByRole('radio', { name: writtenFor }).check()
  await page.getByLabel('Name').fill(name)
  await page.getByLabel('URL').first().fill(url)
}

/** addApp returns the text of the result. */
async function addApp(page, source, writtenFor, name, url) {
  await beginApp(page, source, writtenFor, name, url)
  await button(page, 'Create').click()
  await page.getByRole('heading', { name: 'was created' }).waitFor()
  return await page.locator('main').innerText()
}

test('both forms fit a screen of 1280 by 800', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  for (const name of ['stripe', 'shopify', 'github', 'paypal', 'adyen', 'easypost'])
    await inboxd.call('POST', '/sources', { name, provider: name, mock: true })
  for (let n = 0; n < 20; n++) await post(inboxd, { id: `m${n}`, type: `customer.subscription.step${n}` })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), size })

  await t.test('Add an app', async () => {
    await page.goto('/console/handlers?new=1&source=shop')
    await page.getByText('20 matched').waitFor()
    await assertOnFirstScreen(page, 'Create', 'Add an app')
  })

  await t.test('Connect a provider', async () => {
    for (const vendor of ['Stripe', 'Shopify', 'GitHub', 'Adyen', 'GitLab']) {
      await page.goto('/console/start')
      await page.getByLabel('Find a provider').fill(vendor)
      await page.getByRole('button', { name: vendor }).click()
      if (vendor !== 'GitLab') await page.getByText('This form creates another source').waitFor()
      await assertOnFirstScreen(page, 'Connect', vendor)
      const hasNoDefault = vendor === 'GitLab'
      assert.equal(await page.getByRole('combobox', { name: 'Variant' }).isVisible(), hasNoDefault, vendor)
    }
  })
})

test('an error is shown at its field, and opens its fold', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', url: app.url, sources: ['shop'] })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), size, allow: /status of 4(09|22)/ })

  await t.test('Connect a provider', async () => {
    await page.goto('/console/start')
    await page.getByRole('button', { name: 'Stripe' }).click()
    const url = page.getByLabel('URL of your app')
    await url.fill('ftp://127.0.0.1/')
    await url.press('Enter')
    assert.match(await errorAt(page, url), /^The URL must be an http/)
    assert.equal(await page.getByRole('alert').count(), 1)
    await look(page, 'connect-error')
    await url.fill(app.url)
    await page.getByRole('alert').waitFor({ state: 'detached' })
    assert.equal(await url.getAttribute('aria-invalid'), null)
  })

  await t.test('Add an app', async () => {
    await beginApp(page, 'shop', 'For inboxd', 'books', app.url + 'mail')
    await button(page, 'Create').click()
    assert.match(await errorAt(page, page.getByLabel('Name')), /^The name is taken/)
    await page.getByLabel('Name').fill('mail')

    const fold = page.locator('summary', { hasText: 'Filter by content' })
    const expression = page.getByLabel('Expression')
    await fold.press('Enter')
    await expression.fill('body.amount >')
    await fold.press('Enter')
    await button(page, 'Create').click()
    assert.match(await errorAt(page, expression), /Syntax error/)
    assert.equal(await page.getByRole('alert').count(), 1)
    await lookAround(page, 'add-app-error')
    await expression.fill('')

    // The browser finds this one.
    const credentials = page.getByText('Credentials that your service requires')
    await credentials.click()
    await page.getByLabel('Authentication').selectOption('bearer')
    await credentials.click()
    await button(page, 'Create').click()
    await focused(page.locator('[name=credential-secret]'))
  })
})

test('the warning about Stripe Issuing is shown once, and again only after such a request', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/start' })
  const issuing = page.getByText('Stripe Issuing')
  await page.getByRole('button', { name: 'Stripe' }).click()
  await page.getByLabel('URL of your app').fill(app.url)
  await page.getByLabel('Create a mock').check()
  assert.equal(await issuing.count(), 0)
  await button(page, 'Connect').click()
  assert.match(await issuing.innerText(), /leave those requests at the app's own URL/)
  assert.equal(await page.getByRole('note').count(), 0, 'few accounts get such requests, so it is no loud warning')

  assert.doesNotMatch(await addApp(page, 'stripe', 'For the provider', 'books', app.url + 'books'), /Issuing/)
  await inboxd.call('POST', '/sources/stripe/test', { message_type: 'issuing_authorization.request' })
  await addApp(page, 'stripe', 'For the provider', 'cards', app.url + 'cards')
  assert.equal(await issuing.count(), 1)
})

test('the result of Add an app says what the command line says', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  await shop(inboxd)
  for (const name of ['alipay', 'square']) await inboxd.call('POST', '/sources', { name, provider: name, mock: true })
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })

  await t.test('what the app must answer', async () => {
    const source = { name: 'alipay', provider: 'alipay' }
    const plan = await inboxd.call('POST', '/connect', { source, handler: 'till', url: app.url, dry_run: true })
    assert.match(await addApp(page, 'alipay', 'For the provider', 'till', app.url + 'till'), /Your app must answer/)
    const sentences = await page.getByRole('list', { name: 'What your app gets' }).getByRole('listitem').allInnerTexts()
    assert.equal(sentences.join(' '), plan.summary)
    assert.doesNotMatch(await addApp(page, 'alipay', 'For inboxd', 'mail', app.url + 'mail'), /must answer|original/)
  })

  await t.test('why the app’s check of the signature fails, once and with its remedy', async () => {
    await inboxd.call('POST', '/sources', { name: 'plaid', provider: 'plaid', mock: true })
    await addApp(page, 'plaid', 'For the provider', 'bank', app.url + 'bank')
    const text = await page.locator('main').innerText()
    assert.equal(text.match(/only the provider can issue its tokens/g)?.length, 1)
    assert.match(text, /To get a secret for it, replace the handler’s signing secret/)
  })

  await t.test('a second handler with the same URL', async () => {
    await inboxd.call('POST', '/handlers', { name: 'first', url: app.url, sources: ['shop'] })
    assert.match(await addApp(page, 'shop', 'For inboxd', 'second', app.url), /The handler first has the same URL/)
  })

  await t.test('the warnings about the app, also with two sources', async () => {
    await beginApp(page, 'square', 'For the provider', 'both', app.url + 'both')
    await page.getByRole('checkbox', { name: 'alipay' }).check()
    await button(page, 'Create').click()
    await page.getByRole('heading', { name: 'was created' }).waitFor()
    assert.match(await page.locator('main').innerText(), /enter that as the handler's "Signed URL"/)
  })

  await t.test('stored messages can overwrite newer ones', async () => {
    await post(inboxd, { id: 'm1', type: 'past_due', key: 'a' })
    await addApp(page, 'shop', 'For inboxd', 'billing', app.url + 'billing')
    const note = page.getByText('Old events can overwrite newer ones')
    await note.waitFor()
    await lookAround(page, 'add-app-stored')
    // The action loads the page's data again. This dry run comes after the job, so it finds no message and no risk.
    let hasJob = false
    const answerLate = async route => {
      if (hasJob)
        await until(async () => (await inboxd.call('GET', '/deliveries?handler=billing&status=DONE')).items[0])
      hasJob ||= !route.request().postDataJSON().dry_run
      await route.continue()
    }
    await settle(page)
    await page.route('**/api/v1/jobs', answerLate)
    await button(page, 'Deliver them').click()
    await page.getByText('Succeeded', { exact: true }).waitFor()
    await settle(page)
    assert.ok(await note.isVisible())
    await page.unroute('**/api/v1/jobs', answerLate)
  })

  await t.test('the page of a handler that signs as the provider', async () => {
    await page.goto('/console/handlers/till?tab=settings')
    const about = page.getByRole('region', { name: 'Secrets' }).locator('.about')
    assert.match(await about.innerText(), /^inboxd sends each delivery as its provider would/)
  })
})

test('a retry warns of overwriting only if the handler has got a newer message of the key', async t => {
  const inboxd = await start(t)
  const app = await handler(t, request => (request.body.includes('refused') ? 422 : 200))
  await shop(inboxd)
  const settings = { ordering: 'key', when_parked: 'skip', permanent_statuses: [422] }
  await inboxd.call('POST', '/handlers', { name: 'ledger', url: app.url, sources: ['shop'], ...settings })
  const count = async status => (await inboxd.call('GET', '/deliveries?source=shop&status=' + status)).items.length
  await post(inboxd, { id: 'before', type: 'paid', key: 'a' })
  await post(inboxd, { id: 'parked', type: 'refused', key: 'a' })
  await post(inboxd, { id: 'other', type: 'paid', key: 'b' })
  await until(async () => (await count('DONE')) === 2 && (await count('MANUAL_REQUIRED')) === 1)

  const page = await open(t, inboxd, { token: await inboxd.token('operate') })
  async function notes() {
    await page.goto('/console/parked?handler=ledger')
    await page
      .getByRole('button', { name: /^Retry/ })
      .first()
      .click()
    const dialog = page.getByRole('dialog', { name: /^Retry 1 / })
    return await dialog.locator('.replay-notes').innerText()
  }
  assert.equal(await notes(), '')

  await post(inboxd, { id: 'after', type: 'paid', key: 'a' })
  await until(async () => (await count('DONE')) === 3)
  assert.match(await notes(), /Old events can overwrite newer ones/)
})

test('a source’s form keeps what a colleague has changed in its lists', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const set = (lookup_keys, networks) => inboxd.call('PATCH', '/sources/shop', { lookup_keys, access: { networks } })
  await set(['{json:a}', '{json:b}'], ['10.0.0.0/16'])
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/shop?tab=settings' })
  await button(page, 'Change…').click()
  await page.locator('[data-field=lookup_keys]').fill('{json:a}\n{json:mine}')
  await page.locator('[data-field=networks]').fill('10.0.0.0/16 10.1.0.0/16')

  await set(['{json:a}', '{json:b}', '{json:theirs}'], ['10.2.0.0/16'])
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))) // the page polls at once
  await settle(page)
  await button(page, 'Save 2 changes').click()
  await button(page, 'Change…').waitFor()
  const saved = await inboxd.call('GET', '/sources/shop')
  assert.deepEqual(saved.lookup_keys, ['{json:a}', '{json:theirs}', '{json:mine}'])
  assert.deepEqual(saved.access.networks.toSorted(), ['10.1.0.0/16', '10.2.0.0/16'])
})
