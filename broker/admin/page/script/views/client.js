// Shows one client, and acts on it.

const kClientPauseMs = 2000;
const kQueuedShown = 20;
const kNeverSeconds = 2 ** 32 - 1;

/** @param {Api.Connection | null} connection */
const connection_card = (connection) => card('Connection', !connection ?
  note('The client is not connected.') : facts({
    'Node': connection.node,
    'Address': connection.address,
    'User': connection.user,
    'Protocol': connection.protocol,
    'Certificates': connection.certificates,
    'Connected for': duration(connection.connected_seconds),
    'Silent for': duration(connection.idle_seconds),
    'Keep Alive': connection.keep_alive_seconds ? `${connection.keep_alive_seconds} s` : 'none',
    'Unsent': size(connection.unsent_bytes),
    'Input waits for': connection.input_waits_for,
  }));

/** @param {Api.Session | null} session */
function session_card(session) {
  if (!session) return card('Session', note('The client has no session.'));
  const {queue, shard, absent_seconds, expiry_interval_seconds: interval} = session;
  return card('Session', facts({
    'Kept': shard === null ? 'until the connection ends' : `in shard ${shard}`,
    'Expiry interval': interval === kNeverSeconds ? 'never expires' : duration(interval),
    'Absent for': absent_seconds !== null && duration(absent_seconds),
    'Expires in': session.expires_in_seconds !== null && duration(session.expires_in_seconds),
    'Queued': `${count(queue.messages)} of at most ${count(queue.messages_max)}`,
    'Queued bytes': `${size(queue.bytes)} of at most ${size(queue.bytes_max)}`,
    'In flight': `${count(queue.in_flight)} of at most ${count(queue.in_flight_max)}`,
    'Dropped': queue.dropped !== null && count(queue.dropped),
  }));
}

/** @type {(texts: string[]) => Child} */
const code_lines = (texts) => texts.length ? texts.map((one) => el('div', {}, code(one))) : 'none';

/** @type {(login: Api.Login | null) => Child} */
const login_card = (login) => login && card('Login', facts({
  'Authenticator': login.authenticator,
  'Roles': code_lines(login.roles),
  'Attributes': code_lines(login.attributes),
  'Rules': login.rules && code_lines(login.rules),
  'Superuser': login.is_superuser && 'yes',
  'Ends': login.ends ?? 'never',
}));

/** @type {(title: string, closing: Api.Closing | null) => Child} */
const closing_card = (title, closing) => closing && card(title, facts({
  'When': `${duration(closing.milliseconds_ago / 1000)} ago`,
  'By': closing.by,
  'Reason': in_words(closing.reason),
  'Detail': closing.detail,
  'Node': closing.node,
  'Address': closing.address,
}));

/** @param {Api.Client} client */
const client_cards = ({connection, session, login, will, last_closed, last_refused}) => [
  connection_card(connection),
  session_card(session),
  login_card(login),
  will && card('Will', message_details(will.message, {'Delay': duration(will.delay_seconds)})),
  closing_card('Last closing', last_closed),
  closing_card('Last refusal', last_refused),
];

/**
 * Clears in as many requests as it takes.
 * @type {(id: string, proceed: Proceed) => Promise<Api.Done>}
 */
async function clear_queue(id, proceed) {
  const path = about('sessions', id, '/queue');
  for (let cursor = 'start'; ;) {
    /** @type {Api.Done & {next: string | null}} */
    const step = await api('DELETE', `${path}${path.includes('?') ? '&' : '?'}cursor=${cursor}`);
    if (!step.next) return step;
    proceed(step.message);
    cursor = step.next;
  }
}

/** @type {(id: string, client: Api.Client | null) => Child} */
const client_acts = (id, client) => [
  el('a', {class: 'button', href: with_query('#/explain', {client_id: id})}, 'Explain'),
  el('a', {class: 'button', href: with_query('#/trace', {client_id: id})}, 'Trace'),
  client?.connection && guarded_button('Disconnect',
    [code(id), ' loses its connection, and its will is published. It may come back.'],
    () => api('POST', about('clients', id, '/disconnect'))),
  client?.session && [
    dialog_button('Clear queue', 'steer', {
      text: ['The messages that wait for ', code(id), ' are dropped, also acknowledged ones. ',
        'Those in flight stay.'],
      is_destructive: true,
      submit: (_, proceed) => clear_queue(id, proceed),
    }),
    guarded_button('End session',
      [code(id), ' loses its connection, its subscriptions and its queue.'],
      () => api('DELETE', about('sessions', id))),
  ],
  !id.startsWith('$connector/') && ban_button('Ban', {client: id,
    user: (client?.connection ?? client?.session)?.user,
    address: client?.connection?.address.replace(/^\[|\]?:\d+$/g, '')}),
];

/** @type {Column<Api.Queued>[]} */
const kQueuedColumns = [
  {title: 'State', cell: (one) => one.state},
  {title: 'Topic', cell: ({message}) => message && code(message.topic)},
  {title: 'Payload', class: 'grow wide', cell: ({message}) => message && payload_line(message)},
  {title: 'QoS', class: 'tiny wide', cell: ({message}) => message?.qos},
];

/** @type {(id: string) => Column<Api.Subscription>[]} */
const subscription_columns = (id) => [
  {title: 'Filter', class: 'grow', cell: (one) => code(one.filter)},
  {title: 'Options', class: 'wide', cell: (one) =>
    [one.no_local && 'No Local', one.retain_as_published && 'Retain As Published']
      .filter(Boolean).join(', ')},
  {title: 'QoS', class: 'tiny', cell: (one) => one.qos},
  {title: 'Action', class: 'number', cell: ({filter}) => guarded_button('Remove',
    [code(id), ' loses its subscription to ', code(filter), ', and is not told.'],
    () => api('DELETE', about('sessions', id, '/subscriptions'), {filter}))},
];

/**
 * Turns "there is none" into null.
 * @param {unknown} error
 */
function null_if_unknown(error) {
  if (has_status(error, 404)) return null;
  throw error;
}

/** @param {Place} place */
function client_view({id, signal}) {
  const [acts, cards] = [el('div', {class: 'bar'}), el('div', {class: 'cards'})];
  const remarks = el('div');
  const subscriptions = new PagedTable('Subscriptions', subscription_columns(id), signal);
  const queue = new LongTable('Queue', kQueuedColumns);
  const lists = el('div', {class: 'stack', hidden: true},
    card('Subscriptions', subscriptions.element),
    card('Queue', queue.element,
      note(`These are the messages in flight, and the first ${kQueuedShown} that wait.`)));
  /** @type {number | undefined} */
  let subscribed;
  poll(signal, kClientPauseMs, async () => {
    /** @type {Api.Client | null} */
    const client = await api('GET', about('clients', id), {payload_bytes: 1024})
      .catch(null_if_unknown);
    patch(acts, client_acts(id, client));
    patch(cards, client ? client_cards(client) : card('Unknown', note('No node knows this id.')));
    patch(remarks, missing_notes(client?.missing ?? []), role_note('change a client'));
    lists.hidden = !client?.session;
    if (client?.session && client.session.subscriptions !== subscribed) {
      subscriptions.load((page) => api('GET', about('sessions', id, '/subscriptions'), page),
        'It subscribes to nothing.');
    }
    subscribed = client?.session?.subscriptions;
    if (!client?.session) return;
    const queued = await api('GET', about('sessions', id, '/queue'),
      {messages: kQueuedShown, payload_bytes: 256}).catch(null_if_unknown);
    queue.show(queued?.items ?? [], 'No message waits.');
  });
  return [
    el('div', {class: 'bar spread'},
      el('hgroup', {}, note(el('a', {href: '#/clients'}, 'Clients'), ' /'), el('h1', {}, id)),
      acts),
    remarks, cards, lists,
  ];
}
