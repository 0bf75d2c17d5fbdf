// Lists, retries and discards dead letters.

const kLetterPayloadBytes = 1024;
const kLetterReasons = ['queue_full', 'expired', 'cleared', 'session_ended', 'too_large', 'rejected',
  'invalid_topic', 'invalid_size', 'skipped'];

/** @param {Api.DeadLetter} letter */
const show_letter = ({time, reason, session, error, message}) => show_dialog('Dead letter',
  message_details(message, {'Time': time, 'Reason': reason, 'Session': session, 'Error': error}));

/** @type {Column<Api.DeadLetter>[]} */
const kLetterColumns = [
  {title: 'Time', class: 'wide', cell: (one) => day_and_clock(Date.parse(one.time))},
  {title: 'Reason', cell: (one) => button(one.reason, () => show_letter(one), {class: 'link'})},
  {title: 'Session', cell: (one) => client_link(one.session)},
  {title: 'Topic', cell: (one) => code(one.message.topic)},
  {title: 'Error', class: 'wide', cell: (one) => one.error},
  {title: 'Payload', class: 'wide', cell: (one) => payload_line(one.message)},
];

/**
 * Retries, discards or replays in as many requests as it takes.
 * @type {(method: 'POST' | 'DELETE', path: string, chosen: Arguments, proceed: Proceed) =>
 *   Promise<Api.Swept>}
 */
async function sweep_in_steps(method, path, chosen, proceed) {
  /** @type {Api.Swept} */
  let swept = await api(method, path, chosen);
  while (swept.next) {
    proceed(swept.message);
    swept = await api(method, path, {...chosen, cursor: swept.next});
  }
  if (swept.failed > 0) throw new Problem(swept.message);
  return swept;
}

/** @param {Place} place */
function letters_card({query, signal}) {
  const table = new PagedTable('Dead letters', kLetterColumns, signal);
  const [acts, total] = [el('div', {class: 'bar'}), note()];
  const load = (/** @type {Arguments} */ {session, reason}) => {
    if (signal.aborted) return;
    const chosen = {session, reason};
    remember(chosen);
    table.load(async (page) => {
      const answer = await api('GET', 'dead-letters',
        {...chosen, ...page, payload_bytes: kLetterPayloadBytes});
      patch(total, `The queue holds ${counted(answer.waiting, 'dead letter')}.`);
      return answer;
    }, 'There is no such dead letter.');
    const which = ['The dead letters', session && [' of ', code(String(session))],
      reason && [' with the reason ', code(String(reason))]];
    /** @type {(label: string, fate: string, method: 'POST' | 'DELETE', path: string) => Child} */
    const sweep = (label, fate, method, path) => dialog_button(label, 'steer', {
      text: [which, fate],
      is_destructive: true,
      fields: () => number_field('Only the first so many', 'first', '', {placeholder: 'all'}),
      submit: ({first}, proceed) =>
        sweep_in_steps(method, path, {...chosen, count: number_of(first)}, proceed)
          .finally(() => load(chosen)),
    });
    patch(acts, sweep('Retry', ' go back to their sessions.', 'POST', 'dead-letters/retry'),
      sweep('Discard', ' are discarded for good.', 'DELETE', 'dead-letters'));
  };
  load(query);
  return card('Dead letters', total,
    form(load, field('Session', 'session', query.session, {placeholder: '$connector/NAME'}),
      menu('Reason', 'reason', [['', 'Any'], ...kLetterReasons], query.reason),
      el('button', {}, 'Show')),
    table.element, acts);
}
