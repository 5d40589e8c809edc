// Verifying quarantined requests, page by page.
import { call, type Schemas } from '../api'
import { count, plural, tallied } from '../lib/format'

export interface Totals {
  all: number
  genuine: number
  duplicate: number
  uncounted: number // they pass, but the dry run hadn't counted them
  leftOut: number // only a filter with their reason or their numbers verifies them
  why: Record<string, number> // the others, by the reason of their refusal
  selection: string | undefined // after a dry run: binds the verification to the genuine ones
}

export const noTotals = (): Totals => ({
  all: 0,
  genuine: 0,
  duplicate: 0,
  uncounted: 0,
  leftOut: 0,
  why: {},
  selection: undefined
})

// The API verifies these only if the filter asks for them, because they may be unwanted although they are genuine.
const onlyIfAsked = ['source_disabled', 'different_body']

// verify calls progress after each page but the last.
export async function verify(
  request: Schemas['QuarantineVerification'],
  progress?: (sum: Totals) => void
): Promise<Totals> {
  const sum = noTotals()
  const selections: string[] = []
  const isAsked = request.filter.ids !== undefined || request.filter.refused_for !== undefined
  let cursor: string | undefined
  do {
    const page = await call('post', '/quarantine/verify', { body: { ...request, limit: 100, cursor } })
    for (const { genuine, duplicate, request: stored, refused_for: reason = '' } of page.items) {
      if (reason === 'repeated' || (!isAsked && onlyIfAsked.includes(stored.refused_for))) {
        sum.leftOut++
        continue
      }
      sum.all++
      if (genuine) sum.genuine++
      else if (reason === 'not_counted') sum.uncounted++
      else sum.why[reason] = (sum.why[reason] ?? 0) + 1
      if (duplicate) sum.duplicate++
    }
    if (page.selection !== undefined) selections.push(page.selection)
    cursor = page.next
    if (cursor !== undefined) progress?.({ ...sum })
  } while (cursor !== undefined)
  return { ...sum, selection: selections.join() || undefined }
}

// passingText reports a dry run.
export function passingText(sum: Totals): string {
  const verdict =
    sum.genuine > 0
      ? `${count(sum.genuine)} of ${plural(sum.all, 'request')} would be accepted.`
      : tallied('request', [[sum.all, 'are still refused']])
  return `${verdict} ${leftOutText(sum)}`.trim() || 'No request matches.'
}

export function leftOutText({ leftOut }: Totals): string {
  const why = 'Retries, known ids and requests of a disabled source are verified only on their own card.'
  return leftOut === 0 ? '' : `${tallied('request', [[leftOut, 'were left out']])} ${why}`
}

export const uncountedText = (sum: Totals): string =>
  tallied('request', [[sum.uncounted, 'passed only after the count, and stayed in the quarantine']])
