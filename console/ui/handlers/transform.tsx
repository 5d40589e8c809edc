// A handler's transform: its section, and the editor that tests it on stored messages while the user types.
import { type JSX, useEffect, useRef, useState } from 'view'
import { ApiError, call, type Schemas } from '../api'
import { ErrorsAt } from '../lib/field-errors'
import { ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import { EditSection } from '../lib/section'
import { Mark } from '../lib/status'
import { Json } from '../messages/payload'
import type { Me } from '../signin'
import type { Subscription } from './subscription'

interface SectionProps {
  handler: Schemas['Handler']
  me: Me
  done: () => void
}

// HandlerTransform shows the handler's transform. An operator can try another one, and an admin can save it.
export function HandlerTransform({ handler: h, me, done }: SectionProps): JSX.Element {
  const [draft, setDraft] = useState<string>()
  const was = h.transform ?? ''
  const [opened, setOpened] = useState(was) // a colleague may change the transform while the form is open
  const transform = (draft ?? was).trim()
  const save = () => call('patch', '/handlers/{name}', { path: { name: h.name }, body: { transform } }).then(done)
  const change = was === '' ? 'Add a transform' : 'Change the transform'
  return (
    <EditSection
      title="Transform"
      label={me.may('admin') ? change : me.may('operate') ? 'Test a transform' : undefined}
      editing={draft !== undefined}
      setEditing={on => {
        setOpened(was)
        setDraft(on ? was : undefined)
      }}
      changes={transform === was.trim() || transform === opened.trim() ? 0 : 1}
      save={me.may('admin') ? save : undefined}
    >
      {draft !== undefined ? (
        <TransformEditor
          value={draft}
          onChange={setDraft}
          of={{ sources: h.sources, message_types: h.message_types, expression: h.expression ?? '' }}
        />
      ) : was === '' ? (
        <p>None. The handler receives each body as it arrived.</p>
      ) : (
        <pre class="body">{was}</pre>
      )}
    </EditSection>
  )
}

interface EditorProps {
  value: string
  onChange: (value: string) => void
  of: Subscription // selects the messages to test
}

export function TransformEditor({ value, onChange, of }: EditorProps): JSX.Element {
  const field = useRef<HTMLTextAreaElement>(null)
  const [at, setAt] = useState<string>()
  const empty = value.trim() === ''
  // Without a transform the API returns no inputs, and the user needs them to write one.
  const { found, error, busy } = useTried(of, empty ? '{}' : value)
  const tried = found?.items.filter(t => t.result === 'matched') ?? []
  const failed = empty || error !== undefined ? [] : tried.filter(t => t.transform_error !== undefined)
  const shown = tried.find(t => t.message === at) ?? failed[0] ?? tried[0]
  const insert = (path: string) => {
    const { selectionStart: from, selectionEnd: to } = field.current!
    onChange(value.slice(0, from) + path + value.slice(to))
    field.current!.focus()
  }
  return (
    <>
      <ErrorsAt field="transform" subject="The transform is invalid:">
        <label class="wide">
          Transform <small>in CEL, such as {'{"order": body.data.id}'}; leave it empty to send the body as it is</small>
          <textarea
            ref={field}
            class="transform"
            value={value}
            maxLength={4000}
            spellcheck={false}
            onInput={e => onChange(e.currentTarget.value)}
          />
        </label>
      </ErrorsAt>
      <section class="tried" aria-label="Test of the transform" aria-busy={busy}>
        <ErrorBox error={error} />
        {found === undefined ? null : shown === undefined ? (
          <p class="empty">None of the latest messages matches the subscription, so the transform can’t be tested.</p>
        ) : (
          <>
            {empty || error !== undefined ? null : (
              <p role="status">
                Of the latest matching messages:{' '}
                <Mark tone="good" word={`${tried.length - failed.length} transformed`} />{' '}
                {failed.length === 0 ? null : <Mark tone="bad" word={`${failed.length} would be parked`} />}
              </p>
            )}
            <label>
              Message{' '}
              <select value={shown.message} onChange={e => setAt(e.currentTarget.value)}>
                {tried.map(t => (
                  <option key={t.message} value={t.message}>
                    {`${t.message} ${t.message_type}${failed.includes(t) ? ' (fails)' : ''}`}
                  </option>
                ))}
              </select>
            </label>
            <div class="halves">
              <div class="payload" role="region" aria-label="Input">
                <p>
                  <a class="link" href={link('/messages/' + shown.message)}>
                    Input
                  </a>{' '}
                  <small>Click a field name to insert its path into the transform.</small>
                </p>
                <Json key={shown.message} text={shown.input ?? 'The body can’t be shown.'} onPick={insert} />
              </div>
              <div class="payload" role="region" aria-label="Output">
                <p>Output</p>
                {empty || error !== undefined ? (
                  <pre class="body">{empty ? 'The body is sent as it is.' : 'Correct the error above.'}</pre>
                ) : shown.output === undefined ? (
                  <pre class="body">{shown.transform_error}</pre>
                ) : (
                  <Json key={shown.output} text={shown.output} />
                )}
              </div>
            </div>
          </>
        )}
      </section>
    </>
  )
}

// useTried tests a transform shortly after each change. It keeps the latest result while the transform is invalid.
function useTried(of: Subscription, transform: string) {
  const [state, setState] = useState<{ found?: Schemas['TriedSubscription']; error?: ApiError; busy: boolean }>({
    busy: true
  })
  useEffect(() => {
    if (of.sources.length === 0 || of.message_types.length === 0) return
    setState(s => ({ ...s, busy: true }))
    const stop = new AbortController()
    const wait = setTimeout(() => {
      call('post', '/handlers/try', { body: { ...of, transform, limit: 50 }, signal: stop.signal }).then(
        found => setState({ found, busy: false }),
        (error: unknown) => {
          if (error instanceof ApiError) setState(s => ({ ...s, error, busy: false }))
        }
      )
    }, 300)
    return () => {
      clearTimeout(wait)
      stop.abort()
    }
  }, [JSON.stringify(of), transform])
  return state
}
