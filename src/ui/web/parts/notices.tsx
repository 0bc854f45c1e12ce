import { dismiss, notices } from '../actions.ts'
import { plain } from '../plain.ts'

/** The changes whose dialogs have closed, and their outcomes. */
export const Notices = () => (
  <section class="notices" aria-label="Notices" aria-live="polite">
    {notices.value.map((notice, index) => (
      <div key={index} class={notice.tone}>
        <p role={notice.tone === 'failed' ? 'alert' : 'status'}>{plain(notice.text)}</p>
        {notice.tone !== 'running' && (
          <button type="button" aria-label="Dismiss" onClick={() => dismiss(notice)}>
            ×
          </button>
        )}
      </div>
    ))}
  </section>
)
