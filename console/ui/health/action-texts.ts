// What the action of a finding will do, and the caveats that bear on the decision. The API's effect is written for a
// terminal and covers all of a finding's steps, so a dialog has its own sentences.
import type { Schemas } from '../api'
import { plural, series } from '../lib/format'
import { needsSecret, somePass } from './finding-rows'

type Action = Schemas['FindingAction']
type Finding = Schemas['Finding']
type Source = Schemas['Source']

export interface ActionText {
  does?: string // absent for a job, whose sentence comes from its dry run
  caveats: string[]
}

export const mayOverwrite = 'These events are old, so they can overwrite newer states in your app.'

export const fixBeforeRetry = 'Fix the cause first.'

export function resumeText(f: Finding | undefined): string {
  const waiting = f?.count?.count ? plural(f.count, 'waiting delivery') : 'waiting deliveries'
  const failed = 'Those that have failed wait for their retry, unless the URL has changed since.'
  return `The handler gets its ${waiting} and all later ones, as fast as it accepts deliveries. ${failed}`
}

// textOf returns undefined if the console has no sentences for an action, such as one of a later release. Only the
// action that enables a source needs the source.
export function textOf(a: Action, f: Finding, siblings: Finding[], source: Source | undefined): ActionText | undefined {
  const body = a.body ?? {}
  switch (a.operation) {
    case 'CreateJob':
      return jobText(body as Schemas['NewJob'], f)
    case 'VerifyQuarantine':
      return verifyText(f, siblings)
    case 'ChangeSource':
    case 'ChangeHandler':
      return body['enabled'] === true ? enableText(source) : changeText(body, f)
    case 'ResumeHandler':
      return { does: resumeText(f), caveats: [] }
    case 'CreateGapCheck':
      if (body['store'] !== true) return { does: 'inboxd compares the provider’s events with the inbox.', caveats: [] }
      return {
        does: 'inboxd fetches the missing events from the provider, and delivers them.',
        caveats: [mayOverwrite, 'If your app doesn’t need them, dismiss them instead.']
      }
    case 'DismissOrder':
      return {
        does: 'inboxd stops reporting the events that have come out of order so far.',
        caveats: ['Nothing is sent, so correct their objects in your app first.']
      }
    case 'DismissGaps':
      return {
        does: 'inboxd stops reporting the events that are missing now, and any period that it couldn’t check.',
        caveats: ['No handler gets those events, so compare your app with the provider’s records first.']
      }
  }
}

function jobText({ action, filter }: Schemas['NewJob'], f: Finding): ActionText | undefined {
  if (action === 'retry') return { caveats: [fixBeforeRetry] }
  if (filter.status === 'UNROUTED') return { caveats: ['If no handler needs them, ignore their types instead.'] }
  if (filter.missed === true)
    return { caveats: ['Correct the expression first. If the handler doesn’t need them, choose “This is intended”.'] }
  if (filter.out_of_order !== true) return undefined

  const caveats = [
    'Your app acts again on each event that it gets, also on a state: it may grant credits or send a mail twice.',
    'A cancellation can hit a user who has subscribed again as another customer.',
    'An app that skips known event IDs ignores the repair, so delete its records of these events first.'
  ]
  if (f.needs === 'lookup')
    caveats.push('One key has too many messages for this repair. “Details” says what to do for it.')
  return { caveats }
}

function verifyText(f: Finding, siblings: Finding[]): ActionText {
  const hasCause = ['source_refusing', 'gap_refused', 'queue_held'].includes(f.kind) && !somePass(siblings)
  const caveats: string[] = []
  if (needsSecret(f, siblings)) caveats.push('They stay refused until the source has the right secret.')
  else if (hasCause) caveats.push('Fix the cause first, or they stay refused.')

  if (f.kind === 'queue_held') caveats.push('Those with a known id and a different body must be verified one by one.')
  if (f.kind === 'different_bodies') caveats.push('If the provider has only repeated an event, your app gets it twice.')

  caveats.push(mayOverwrite, 'If your app doesn’t need them, delete them from the quarantine instead.')
  return { does: 'inboxd verifies the quarantined requests again, and delivers those that pass.', caveats }
}

function enableText(source: Source | undefined): ActionText {
  const does = 'The source takes messages again.'
  if (source === undefined || source.provider === 'outbox') return { does, caveats: [] }
  if (source.queue === '') return { does, caveats: ['The requests that it has refused stay in the quarantine.'] }
  return { does, caveats: ['If messages have moved to the dead-letter queue, move them back afterwards.'] }
}

const maxTypes = 8

function changeText(body: Record<string, unknown>, f: Finding): ActionText | undefined {
  if (body['enabled'] === false)
    return {
      does: 'The source stops taking messages.',
      caveats: ['Subscribe its handlers to the older source first, or they get none of the events.']
    }
  if (body['ignore_expression_failures'] === true)
    return {
      does: 'inboxd stops reporting failures of the handler’s expression.',
      caveats: ['The handler doesn’t get the messages on which it fails.']
    }
  if (body['ignore_different_bodies'] === true)
    return {
      does: 'Requests with a known id and a different body are neither delivered nor reported.',
      caveats: ['They may be separate events. Do this only if your app needs none of them.']
    }
  if (f.kind === 'different_bodies' && 'settings' in body)
    return {
      does: 'From now on, your app gets an event once for each version of the provider’s API.',
      caveats: [
        'Do this only if two endpoints with different API versions send to this source.',
        'The requests in the quarantine stay there until you deliver them.'
      ]
    }

  const types = body['ignore_unrouted']
  if (!Array.isArray(types)) return undefined

  const named = types.slice(-maxTypes).map(type => type || 'those without a type') // the new ones are last
  if (types.length > maxTypes) named.push(`${types.length - maxTypes} more`)
  const messages = f.count === undefined ? 'these messages' : plural(f.count, 'message')
  return {
    does: `inboxd stops reporting the unrouted messages of these types: ${series(named)}.`,
    caveats: [`This leaves ${messages} undelivered. Handlers still get the messages that they select.`]
  }
}
