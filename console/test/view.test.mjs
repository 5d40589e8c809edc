// Runs view.test.tsx in the browser, under a policy like the console's. It runs once with the view layer and once with
// Preact instead. The second run shows whether a test expects more than other libraries offer.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { launch } from './inboxd.mjs'
import { test } from './suite.mjs'

const policy =
  "default-src 'none'; script-src 'self'; style-src 'self'; require-trusted-types-for 'script'; trusted-types 'none'"
const html = '<!doctype html><html lang="en"><title>view</title><body><script src="/test.js"></script>'

/** bundle runs esbuild as CI has compiled it for go generate, whatever the tests are compiled with. */
async function bundle(/** @type {string} */ tsconfig) {
  const esbuild = ['run', '-race=false', '-modfile=../tools/go.mod', 'github.com/evanw/esbuild/cmd/esbuild']
  const args = ['test/view.test.tsx', '--bundle', '--log-level=warning', '--tsconfig=' + tsconfig]
  const env = { ...process.env, CGO_ENABLED: '0' }
  return (await promisify(execFile)('go', [...esbuild, ...args], { env })).stdout
}

for (const preact of [false, true]) {
  test(`the view layer${preact ? ', with Preact in its place' : ''}`, async t => {
    const script = await bundle(preact ? 'test/preact.json' : 'ui/tsconfig.json')
    const page = await (await launch()).newPage()
    t.after(() => page.close())
    /** @type {string[]} */
    const said = []
    page.on('console', m => said.push(m.text()))
    page.on('pageerror', e => said.push(String(e)))
    // Nothing is served: the browser gets both files from here.
    await page.route('**/*', route =>
      route.request().url().endsWith('.js')
        ? route.fulfill({ contentType: 'text/javascript', body: script })
        : route.fulfill({ contentType: 'text/html', headers: { 'Content-Security-Policy': policy }, body: html })
    )
    await page.exposeFunction('press', selector => page.click(selector))
    await page.addInitScript(`withPreact = ${preact}`)
    await page.goto('http://127.0.0.1/')
    /** @type {Array<[string, string]>} */
    const results = await page.evaluate('tests()')
    assert.ok(results.length > 20)
    for (const [name, result] of results) {
      // Where Preact is known to differ, the test says so.
      await t.test(name, () => assert.ok(result === 'ok' || (preact && result.startsWith('differs')), result))
    }
    if (!preact) assert.deepEqual(said, [])
  })
}
