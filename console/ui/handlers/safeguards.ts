// Creating a handler. The server chooses its order, its breaker and its other defaults.
import { call, type Schemas } from '../api'

// WrittenFor says whose requests an app expects.
export type WrittenFor = 'provider' | 'inboxd'

// Created is a new handler, with what the user must know about its settings.
export type Created = Schemas['CreatedHandler'] & { warnings: string[] }

export async function createHandler(h: Schemas['NewHandler'], writtenFor: WrittenFor): Promise<Created> {
  const made = await call('post', '/handlers', { body: { ...h, as_provider: writtenFor === 'provider' } })
  // The form has already asked for whom the app was written.
  const isAnswered = (text: string) => writtenFor === 'inboxd' && text.endsWith('--as-provider')
  return { ...made, warnings: (made.handler.warnings ?? []).filter(text => !isAnswered(text)) }
}
