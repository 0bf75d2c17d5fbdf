// Shows the messages that are published now, and publishes.

const kWatchPayloadBytes = 1024;
const kWatchPerSecond = 100;
const kRowPayloadLetters = 160;
const kRenewalMs = 10_000;

/** @param {Api.Watched} watched */
const show_watched = ({time_ms, node, client_id, message}) => show_dialog('Message',
  message_details(message, {
    'Time': fine_clock(time_ms),
    'Publisher': client_id && client_link(client_id),
    'Node': node,
  }));

/** @type {Column<Api.Watched>[]} */
const kWatchedColumns = [
  {title: 'Time', class: 'short wide soft', cell: (one) => fine_clock(one.time_ms)},
  {title: 'Topic', cell: (one) =>
    button(one.message.topic, () => show_watched(one), {class: 'link'})},
  {title: 'Payload', class: 'grow', cell: ({message}) =>
    payload_line({...message, payload: message.payload.slice(0, kRowPayloadLetters)})},
  {title: 'Publisher', class: 'wide', cell: (one) => one.client_id},
  {title: 'QoS', class: 'short wide', cell: ({message}) =>
    [message.qos, message.retain && ', retained']},
];

/**
 * Begins a watch and feeds its messages until `signal` aborts. It begins anew when the nodes have
 * forgotten it, as after a sleep, or when a node has started that does not have it.
 * @type {(filter: string, feed: Feed<Api.Watched>, signal: AbortSignal) => Promise<void>}
 */
async function watch(filter, feed, signal) {
  const order = {filter, payload_bytes: kWatchPayloadBytes, per_second: kWatchPerSecond};
  let tap = await Tap.begin('watches', order, signal);
  // A node that refuses every watch must not cause a new one with each poll.
  let renewed_at = -Infinity;
  poll(signal, kFeedPauseMs, async () => {
    const page = tap.has_ended ? null : await tap.read();
    if (signal.aborted) return;
    if (page) feed.add(page);
    const is_lacking = page?.missing.some(({reason}) => reason.startsWith('It does not have'));
    if (page && !is_lacking) renewed_at = -Infinity;
    if (!tap.has_ended && (!is_lacking || performance.now() - renewed_at < kRenewalMs)) return;
    const old = tap;
    tap = await Tap.begin('watches', order, signal);
    if (!old.has_ended) old.end();
    renewed_at = performance.now();
    feed.remark('warn', `Gap: ${old.has_ended ? 'the watch had ended' : 'a node has started'}.`);
  });
}

/** @param {() => Promise<unknown>} watching A message waits for it, so that the watch sees it. */
function publish_form(watching) {
  /** @param {Record<string, string>} values */
  const publish = async ({topic, payload = '', lines, qos, retain, encoding, expiry}) => {
    await watching().catch(() => {});
    report(await api('POST', 'publish', {topic, payload: lines ?? payload, encoding,
      qos: Number(qos), retain: !!retain, expiry_seconds: number_of(expiry)}));
  };
  return form(publish,
    field('Topic', 'topic', 'hello', {required: true}),
    field('Payload', 'payload', 'Hello, Godwit'),
    qos_choice(), checkbox('Retain', 'retain'),
    submit_button('Publish', {disabled: !may('steer')}),
    el('details', {}, el('summary', {}, 'More about the message'), el('div', {class: 'bar'},
      encoding_choice(),
      number_field('Expiry in seconds', 'expiry', '', {min: 0}),
      text_area('Payload of several lines, instead of the above', 'lines', '', {rows: 4}))));
}

/** @param {Place} place */
function live_view({query, signal}) {
  const feed = new Feed('message', kWatchedColumns);
  let current = new AbortController();
  let watching = Promise.resolve();
  signal.addEventListener('abort', () => current.abort());
  /** @param {Record<string, string>} values */
  const begin = async ({filter}) => {
    current.abort();
    current = new AbortController();
    remember({filter});
    feed.clear('Nothing is being watched.');
    await (watching = watch(filter, feed, current.signal));
    feed.set_if_empty(['Watching ', code(filter), '. Publish above, or run ',
      code('godwit pub -t hello -m world')]);
  };
  const chooser = form(begin,
    field('Topic filter', 'filter', query.filter || '#', {required: true}),
    el('button', {}, 'Watch'));
  // A form is submitted only once it is in the document.
  queueMicrotask(() => chooser.requestSubmit());
  return [
    heading('Live', 'What is published now, at any node. Watching takes nothing from subscribers.'),
    el('section', {class: 'card', 'aria-label': 'Publish'},
      publish_form(() => watching), role_note('publish')),
    el('section', {class: 'card', 'aria-label': 'Messages'}, chooser, feed.element,
      note(`Each node passes on at most ${kWatchPerSecond} messages a second and the first `,
        `${size(kWatchPayloadBytes)} of a payload, and counts the messages that it leaves out.`)),
  ];
}
