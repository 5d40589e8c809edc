// The folded part of a dialog: the API's sentences about the finding.
import type { ComponentChildren, JSX } from 'view'
import type { Schemas } from '../api'
import { withTimes } from './finding-text'

interface Props {
  of: Array<Schemas['Finding']>
  open?: boolean
  children?: ComponentChildren
}

export const FindingDetails = ({ of, open, children }: Props): JSX.Element => (
  <details class="finding-details" open={open}>
    <summary>Details</summary>
    {of.map(f => (
      <p>
        {withTimes(f.problem)} {withTimes(f.effect)}
      </p>
    ))}
    {children}
  </details>
)
