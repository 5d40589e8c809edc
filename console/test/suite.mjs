// Collects the tests of several files. run.mjs runs them concurrently in one browser, because starting Node.js and
// Chromium for each file would take longer than many of the tests.

/** @typedef {import('node:test').TestContext} Test */

/** @type {Array<{ name: string, run: (t: Test) => Promise<void> }>} */
export const tests = []

/** test adds a test. It must share nothing with other tests. */
export function test(/** @type {string} */ name, /** @type {(t: Test) => Promise<void>} */ run) {
  tests.push({ name, run })
}

let clipboardFree = Promise.resolve()

/** lockClipboard waits for the browser's only clipboard, and keeps it until the test ends. */
export async function lockClipboard(/** @type {Test} */ t) {
  const free = clipboardFree
  clipboardFree = new Promise(resolve => t.signal.addEventListener('abort', () => resolve()))
  await free
}
