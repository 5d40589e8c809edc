// Errors and advice use the page's words, a field accepts what the page shows, and no name is cut.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { handler, look, lookAround, narrow, open, start, twoScreens, until, wide } from './inboxd.mjs'
import { newSample, oneIn } from './sample.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { dialogsOf, eachPage, enter, filled, settle, unfold } from './walk.mjs'

/** @typedef {import('playwright-core').Locator} Locator */

const allow = /status of 4\d\d/

/** foreignWords returns a function that finds commands, flags and the API's names in the prose of an element. */
async function foreignWords(/** @type {import('./inboxd.mjs').Inboxd} */ inboxd) {
  const flagsOf = async (...command) => (await inboxd.run(...command, '--help')).match(/--[a-z-]+/g) ?? []
  // The server's settings have no other name, because no page changes them.
  const ofServer = new Set(await flagsOf('serve'))
  for (const flag of [...(await flagsOf('handlers', 'change')), '--body-limit']) ofServer.delete(flag)
  const api = JSON.stringify(await (await fetch(inboxd.url + '/openapi.yaml')).text())
  const fields = new Set(api.match(/(?<= )[a-z]+(_[a-z]+)+(?=:)/g))
  assert.ok(fields.has('message_days'))
  fields.delete('full_page_writes') // PostgreSQL's own name for its setting

  const advice = await readFile(new URL('../../internal/inbox/refusal_advice.go', import.meta.url), 'utf8')
  const labels = await readFile(new URL('../ui/sources/refusal-reasons.ts', import.meta.url), 'utf8')
  const reasons = new Set((advice + labels).match(/\b[a-z]+(_[a-z]+)+(?="?:)/g))
  assert.ok(reasons.has('signature_mismatch') && reasons.has('rate_limited'))

  const commands = Array.from((await inboxd.run('--help')).matchAll(/^ {2}([a-z]+) /gm), m => m[1])
  assert.ok(commands.includes('handlers') && commands.includes('doctor'))
  const command = `\\binboxd (${commands.join('|')})\\b`
  const suspect = new RegExp(
    `${command}|${/`|(?<= |\()--[a-z-]+|\b[a-z]+(_[a-z]+)+\b|at least 1 (items|characters)/.source}`,
    'g'
  )

  return async (/** @type {Locator} */ element) => {
    const text = await element.evaluate(element => {
      const copy = /** @type {Element} */ (element.cloneNode(true))
      // A code element in an error is no command. The audit and the database's tables are records, not advice.
      const quoted = 'code:not([role=alert] code), pre, textarea, .audit details, .changes, th[scope=row]'
      for (const part of copy.querySelectorAll(quoted)) part.remove()
      for (const part of copy.querySelectorAll('*')) part.append(' ')
      return copy.textContent
    })
    // A quoted name is a key to type into the sheet settings, which are JSON.
    const prose = text.replace(/"[a-z_]+"/g, '')
    const found = [...prose.matchAll(suspect)]
    const isForeign = word => (word.includes('_') ? fields.has(word) || reasons.has(word) : !ofServer.has(word))
    return found.filter(m => isForeign(m[0])).map(m => prose.slice(Math.max(0, m.index - 40), m.index + 40))
  }
}

test('no page, dialog or error names a command, a flag, or a field or reason of the API', async t => {
  const { inboxd, unlinked } = await filled(t)
  const foreignIn = await foreignWords(inboxd)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow })
  const found = new Set()
  const check = async (name, element) => {
    for (const words of await foreignIn(element)) found.add(`${name}: ${words}`)
  }

  const pages = []
  for await (const at of eachPage(page, unlinked)) {
    pages.push(at)
    await unfold(page)
    await check(at, page.locator('main'))
  }

  const deep = ['/tokens', '/start', '/handlers?new=1', '/handlers/stock?tab=settings', '/sources/shop?tab=settings']
  for (const at of deep) assert.ok(pages.includes(at), `the walk has missed ${at}`)

  const names = []
  const sample = newSample()
  let refusals = 0
  for await (const { name, box, submit, reopen } of dialogsOf(page, pages)) {
    names.push(name)
    await check(name, box)
    const fields = box.locator('textarea, input:not([type=checkbox], [type=radio], [name=reason], [name=note])')
    const isDeletion = name.includes('/handlers/stock') && name.endsWith('Delete…') // it has a backlog
    const tries = Array.from({ length: await fields.count() }, (_, n) => n).filter(sample)
    for (const n of (await submit.count()) === 0 ? [] : isDeletion ? [-1] : tries) {
      if (!(await box.isVisible()) && !(await reopen())) break
      const former = await fields.evaluateAll(spoil, n)
      await settle(page)
      // Changed settings can be saved only after their dry run, which waits for a pause in the typing.
      await until(async () => (await box.locator('.compare tbody tr').count()) === 0 || (await submit.isEnabled()))
      await submit.evaluate(button => /** @type {HTMLElement} */ (button).click())
      await settle(page)
      await check(name, page.locator('main'))
      if (!(await box.isVisible())) continue

      refusals += Math.sign(await box.getByRole('alert').count())
      if (n === 2 && name.includes('/tokens')) await look(page, 'words-token')
      await fields.evaluateAll(restore, { n, value: former })
      await settle(page)
    }
  }
  assert.deepEqual([...found], [])
  for (const far of ['Accept N…', 'Erase…', 'Retire…', 'Check now…', 'Revoke…', 'Resume', '/start form'])
    assert.ok(names.join().includes(far), `the walk has missed ${far}`)
  assert.ok(refusals > 50 / oneIn, `only ${refusals} values were refused`)
})

/** spoil runs in the page. It gives a field a bad value, and returns its former value. */
function spoil(/** @type {any[]} */ fields, /** @type {number} */ n) {
  const field = fields[n]
  if (field === undefined) return undefined

  const before = field.value
  field.form.noValidate = true
  const isNumber = /^[\d.]+$/.test(field.value)
  const bad = field.type === 'date' ? '2001-01-01' : isNumber ? '-1' : '[{ no\0 good'
  Object.assign(field, { value: bad }).dispatchEvent(new Event('input', { bubbles: true }))
  return before
}

/** restore runs in the page. It undoes spoil. */
function restore(/** @type {any[]} */ fields, /** @type {{ n: number, value: string }} */ { n, value }) {
  if (fields[n] !== undefined) Object.assign(fields[n], { value }).dispatchEvent(new Event('input', { bubbles: true }))
}

test('each setting accepts the text that the page shows for it', async t => {
  const { inboxd } = await filled(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow })
  await inboxd.call('PATCH', '/sources/shop', { rate_limit: 1200, silent_after: '24h' })
  await inboxd.call('PATCH', '/handlers/books', { rate_limit: 0.5, max_age: '48h', tenant_rate: 2 })
  const section = page.getByRole('region', { name: 'Settings', exact: true })
  const edit = async () => {
    await section.getByRole('button', { name: 'Change…' }).click()
    await unfold(page)
  }
  const save = async () => {
    await section.getByRole('button', { name: /^Save/ }).click()
    await settle(page)
    return (await section.getByRole('alert').allInnerTexts()).join()
  }
  const field = label =>
    section
      .locator('label')
      .filter({ hasText: new RegExp(`^${label} `) })
      .locator('input, textarea')

  for (const at of ['/handlers/books', '/handlers/stock', '/sources/billing', '/sources/shop']) {
    await enter(page, at + '?tab=settings')
    const shown = await section
      .locator('dt')
      .evaluateAll(all => all.map(dt => [dt.textContent, dt.nextElementSibling?.firstChild?.textContent ?? '']))
    await edit()
    let typed = 0
    for (const [label, value] of shown) {
      const own = field(label).filter({ visible: true })
      if ((await own.count()) !== 1 || label === 'Lookup keys') continue
      await own.fill(value)
      typed++
    }
    assert.ok(typed > 8, `${at} has only ${typed} fields`)
    // A default that is typed becomes the setting. Nothing else may count as a change.
    const changed = await section
      .locator('.compare tbody tr')
      .evaluateAll(all => all.map(tr => tr.children[1].textContent))
    assert.deepEqual(
      changed.filter(before => before !== 'default'),
      [],
      at
    )
    if (changed.length > 0) assert.equal(await save(), '', at)
  }

  await edit()
  await field('Maximum body size').fill('1,5 MiB')
  assert.match(await save(), /Maximum body size must be a number/)
  await field('Maximum body size').fill('101 MiB')
  assert.match(await save(), /Maximum body size must be at most 100 MiB/)
  await field('Maximum body size').fill('2 MiB')
  await field('Silent after').fill('2 days')
  await field('Rate limit').fill('none')
  await field('Outcome retention').fill('1 day')
  await section.locator('.compare').getByText('1 day', { exact: true }).waitFor()
  assert.match(await save(), /Outcome retention must be/)
  await lookAround(page, 'words-settings')
  await field('Outcome retention').fill('forever')
  await field('Deduplication window').fill('forever')
  assert.equal(await save(), '')
  const { body_limit, silent_after, rate_limit, outcome_days } = await inboxd.call('GET', '/sources/shop')
  assert.deepEqual([body_limit, silent_after, rate_limit, outcome_days], [2 << 20, '48h', 0, 0])
})

test('no page cuts the name of a source or handler', async t => {
  const inboxd = await start(t)
  const { url } = await handler(t, () => 503)
  const names = ['eu-west-1', 'us-east-1'].map(region => 'payments-reconciliation-service-' + region)
  await shop(inboxd)
  for (const name of names) {
    await shop(inboxd, name)
    await inboxd.call('POST', '/handlers', { name, url, sources: [name], max_retry_count: 0 })
    await post(inboxd, { id: name, type: 'paid', source: name })
  }
  await until(async () => (await inboxd.call('GET', '/incidents')).items.length === 2)

  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  const cut = []
  for await (const at of eachPage(page, ['/messages?handler=' + names[0]])) {
    for (const size of [narrow, wide]) {
      await page.setViewportSize(size)
      const found = await page.locator('main *').evaluateAll((all, names) => {
        const isCut = e => getComputedStyle(e).textOverflow === 'ellipsis' && e.scrollWidth > e.clientWidth
        const isName = e => names.some(name => [name, 'Handler ' + name].includes(e.textContent.trim()))
        return all
          .filter(e => isCut(e) && isName(e) && !e.matches('small'))
          .map(e => `${e.parentElement?.className} ${e.tagName}.${e.className}`)
      }, names)
      cut.push(...new Set(found.map(element => `${at} ${size.width}: ${element}`)))
    }
    if (['/', '/handlers'].includes(at)) await lookAround(page, 'names' + at.replace('/', '-'), twoScreens)
  }
  assert.deepEqual(cut, [])
})
