// No failure is silent: each request of each page and dialog fails in turn.
import assert from 'node:assert/strict'
import { look, lookAround, open, start, until } from './inboxd.mjs'
import { newSample, oneIn } from './sample.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { dialogsOf, eachPage, enter, filled, pagesOf, settle, visit } from './walk.mjs'

/** @typedef {import('playwright-core').Route} Route */

// The browser logs a failure that no page catches, with the minified name of its class.
const allow =
  /Failed to load|^error: \S+ (The test has failed it|This page may|The response came|The request may)|EventSource/
const problem = { type: 'urn:inboxd:problem:internal', title: 'Internal server error', status: 500 }

/** Each fault has what the page must say about it. */
const faults = /** @type {Array<[string, (route: Route) => Promise<void>]>} */ ([
  ['The test has failed it', r => r.fulfill({ status: 500, json: { ...problem, detail: 'The test has failed it' } })],
  ['inboxd doesn’t answer', r => r.abort()],
  ['came from a proxy', r => r.fulfill({ status: 502, body: '<h1>Bad Gateway</h1>' })]
])

const general = (/** @type {string} */ path) =>
  path.replace(/\/(sources|handlers)\/(?!try)[\w-]+/, '/$1/*').replace(/\/\d+/g, '/N')
const nameOf = request => `${request.method()} ${general(new URL(request.url()).pathname)}`
const isChange = request =>
  request.method() !== 'GET' && !/dry_run(":|=)true|\/try/.test(request.url() + request.postData())

/**
 * saboteur fails the requests that `next` selects, each time with another fault. It hides the tab to stop its polls,
 * because a poll of the page behind a dialog would count as a request of that dialog.
 */
async function saboteur(/** @type {import('playwright-core').Page} */ page) {
  await page.evaluate(() => void Object.defineProperty(document, 'hidden', { value: true }))

  let selects = /** @type {(request: any) => unknown} */ (() => false)
  let turn = 0
  let hits = 0
  await page.route('**/api/v1/**', async route => {
    if (!(await selects(route.request()))) return await route.fallback()
    hits++
    await faults[turn % faults.length][1](route)
  })
  return {
    next(wanted) {
      selects = wanted
      turn++
      hits = 0
    },
    /** shown returns how many boxes report the fault, or undefined if no request has failed. */
    async shown(within) {
      const boxes = within.getByRole('alert').filter({ hasText: faults[turn % faults.length][0] })
      // A request that waits for a timer may fail between the two steps, before the page has shown that.
      const { count } = await until(async () => {
        const before = hits
        await settle(page)
        const count = hits === 0 ? undefined : await boxes.count()
        return (count === 1 || hits === before) && { count }
      })
      selects = () => false
      return count
    }
  }
}

test('each request of each page fails in turn, and the page says so once', async t => {
  const { inboxd, unlinked } = await filled(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow })
  const sabotage = await saboteur(page)
  const asked = new Set()
  page.on('request', request => request.url().includes('/api/v1/') && asked.add(nameOf(request)))

  const results = []
  const tried = new Set()
  const sample = newSample()
  for await (const at of eachPage(page, unlinked)) {
    for (const name of [...asked]) {
      const ofFrame = /\/(findings|stats|session)$/.test(name) && at !== '/'
      const kind = general(at) + name
      if (ofFrame || tried.has(kind)) continue
      tried.add(kind)
      if (!sample()) continue

      sabotage.next(request => nameOf(request) === name)
      await enter(page, at)
      results.push({ at, name, shown: await sabotage.shown(page) })
    }
    asked.clear()
  }
  const failed = results.filter(r => r.shown !== undefined)
  assert.ok(failed.length > 50 / oneIn, `only ${failed.length} requests were failed`)
  assert.deepEqual(
    failed.filter(r => r.shown !== 1),
    []
  )

  sabotage.next(request => !/session/.test(request.url()))
  await enter(page, '/handlers/stock')
  assert.equal(await sabotage.shown(page), 1, 'a failure of all requests')
})

test('each request of each dialog fails in turn, and the dialog says so once', async t => {
  const { inboxd, unlinked } = await filled(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow })
  const pages = await pagesOf(page, unlinked)
  const sabotage = await saboteur(page)
  const isModal = () => page.evaluate(() => document.querySelector('dialog[open]') !== null).catch(() => false)
  const asked = new Set()
  page.on('request', async request => {
    if (request.url().includes('/api/') && !isChange(request) && (await isModal())) asked.add(nameOf(request))
  })

  const results = []
  const tried = new Set()
  for await (const { at, name, box, submit, reopen } of dialogsOf(page, pages, { sample: newSample() })) {
    const previews = [...asked].filter(request => !/\/(stats|findings)$/.test(request) && !tried.has(request))
    sabotage.next(isChange)
    await fillIn(box)
    if ((await submit.count()) === 1) await submit.evaluate(button => /** @type {HTMLElement} */ (button).click())
    await settle(page)
    results.push({ name, shown: await sabotage.shown((await box.isVisible()) ? box : page) })
    if (name.endsWith('Pause…')) await look(page, 'failure-dialog')

    for (const request of previews) {
      tried.add(request)
      await enter(page, at) // closes the dialog, or the page's requests would count as the dialog's
      sabotage.next(async one => nameOf(one) === request && (await isModal()))
      await reopen()
      results.push({ name, request, shown: await sabotage.shown(box) })
    }
    asked.clear()
  }
  const failed = results.filter(r => r.shown !== undefined)
  assert.ok(failed.length > 30 / oneIn, `only ${failed.length} requests were failed`)
  assert.deepEqual(
    failed.filter(r => r.shown !== 1),
    []
  )
})

/** fillIn makes a form ready to be sent. Nothing that it sends reaches inboxd. */
async function fillIn(/** @type {import('playwright-core').Locator} */ box) {
  await box.evaluate(box => {
    const form = /** @type {HTMLFormElement} */ (box.querySelector('form') ?? box)
    form.noValidate = true
    const radio = /** @type {HTMLInputElement | null} */ (form.querySelector('[type=radio][required]'))
    radio?.click()
    const first = form.querySelector('input[data-field], textarea')
    for (const field of new Set([first, ...form.querySelectorAll('[required]:not([type=radio])')])) {
      if (field === null) continue
      const value = field.matches('[type=date]') ? '2999-01-01' : '7'
      Object.assign(field, { value }).dispatchEvent(new Event('input', { bubbles: true }))
    }
  })
}

test('a sign-out, a download, a stream and a late answer report their failure', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await post(inboxd, { id: 'one', type: 'paid' })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow, clock: true })
  const alert = text => page.getByRole('alert').filter({ hasText: text })

  await visit(page, '/messages/1')
  await page.route('**/api/v1/session', route => route.abort(), { times: 1 })
  await page.getByRole('button', { name: 'Sign out' }).click()
  await alert('You may still be signed in').waitFor()
  assert.equal(await page.getByRole('alert').count(), 1)
  await lookAround(page, 'failure-sign-out')

  await page.route('**/messages/1/body', faults[0][1])
  await page.getByRole('link', { name: 'Save' }).click()
  await alert(faults[0][0]).waitFor()

  await page.route('**/api/v1/tail*', faults[0][1])
  await page.goto('/console/messages?live=1')
  await alert('Live updates are interrupted').waitFor()

  for (const late of ['**/api/v1/tokens', '**/on-demand-*.js']) {
    const held = []
    await page.route(late, route => held.push(route), { times: 1 })
    await page.goto('/console/tokens', { waitUntil: 'commit' })
    const route = await until(() => held[0])
    await page.clock.fastForward(20_000)
    await alert('hasn’t answered yet').waitFor()
    await route.continue()
    await alert('hasn’t answered yet').waitFor({ state: 'detached' })
  }
})

test('the warning of a response is shown, also by a page that knows nothing of it', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', pull: true, sources: ['shop'] })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/books' })
  await page.route('**/pause', async route => {
    const response = await route.fetch()
    await route.fulfill({ response, json: { ...(await response.json()), warnings: ['Mind the gap.'] } })
  })
  await page.getByRole('button', { name: 'Pause…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  const warning = page.getByRole('note').filter({ hasText: 'Mind the gap.' })
  await warning.waitFor()
  await lookAround(page, 'warning-of-a-response')
  await warning.getByRole('button', { name: 'Hide' }).click()
  await warning.waitFor({ state: 'detached' })
})
