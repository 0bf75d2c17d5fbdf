// Shows the connectors, and acts on them.

const kConnectorsPauseMs = 2000;

/** @type {Record<string, Tone>} */
const kConnectorTones = {running: 'good', starting: 'quiet', paused: 'quiet', retrying: 'warn'};

/** @type {(name: string, act: string) => HTMLElement} */
const connector_button = (name, act) => keyed(act, button(in_words(act), () => {
  toast('quiet', `Waiting for ${name}…`);
  perform(api('POST', connector_path(name, `/${act}`)));
}, {disabled: !may('steer')}));

/** @type {(name: string, nodes: Api.Member[]) => HTMLElement} */
const test_button = (name, nodes) => dialog_button('Test', 'steer', {
  text: ['A node tries to reach the target of ', code(name), '. No message is sent.'],
  fields: () => nodes.length > 0 && node_menu(nodes.map((one) => one.address), 'The owner'),
  submit: (values) => api('POST', connector_path(name, '/test'), values, false),
});

/** @type {(one: Api.Connector) => HTMLElement} */
const skip_button = ({name, first_id, first_topic}) => dialog_button('Skip message', 'steer', {
  text: ['The message ', code(first_id), ' to ', code(first_topic), ' becomes a dead letter, and ',
    code(name), ' goes on with the next. A retry gives it back.'],
  is_destructive: true,
  fields: () => number_field('Messages to skip, from this one on', 'count', '1', {required: true}),
  submit: ({count}) => api('POST', connector_path(name, '/skip'), {id: first_id, count: Number(count)}),
});

/** @type {(name: string, histories: string[]) => HTMLElement} */
const replay_button = (name, histories) => dialog_button('Replay', 'all', {
  text: [code(name), ' gets past messages again, with new ids and their old times.'],
  fields: () => [menu('History', 'history', histories),
    field('From', 'start', '-1h', {required: true}), field('Until', 'until', '', {placeholder: 'now'}),
    field('Topic or filter', 'filter', '', {placeholder: '#'})],
  submit: (values, proceed) =>
    sweep_in_steps('POST', connector_path(name, '/replay'), values, proceed),
});

/** @param {Api.Connector} connector */
const connector_sum = ({taken, delivered, filtered, waiting, dead, missing, missing_qos0}) =>
  badge(missing > missing_qos0 ? 'bad' : missing ? 'warn' : 'good', [
    `${count(taken)} taken = ${count(delivered)} delivered + `,
    filtered > 0 && `${count(filtered)} filtered + `, `${count(waiting)} waiting + `,
    `${count(dead)} dead`, missing > 0 && ` + ${count(missing)} missing`,
    missing_qos0 > 0 && ` (${count(missing_qos0)} of QoS 0)`].filter(Boolean).join(''));

/** @param {Api.Connector} one @param {Api.Member[]} nodes @param {string[]} histories */
const connector_card = (one, nodes, histories) => keyed(one.name, card(one.name,
  facts({
    'State': badge(kConnectorTones[one.state] ?? 'bad', in_words(one.state)),
    'Kind': one.source && `${one.kind}, from the ${one.source === 'api' ? 'API' : 'file'}`,
    'Owner': one.owner ? one.parts === 1 && one.owner : 'none',
    'Parts': one.parts > 1 && count(one.parts),
    'Keeps': one.kind === 'history' && el('a', {href: with_query('#/history', {name: one.name})},
      `${counted(one.kept, 'message')}, ${size(one.kept_bytes)}`),
    'Backlog': one.kind !== 'history' && el(one.parts > 1 ? 'span' : 'a',
      one.parts > 1 ? {} : {href: `#/clients/${encodeURIComponent(`$connector/${one.name}`)}`},
      `${counted(one.waiting, 'message')}, ${size(one.waiting_bytes)}`),
    'Oldest': one.owner && one.waiting + one.kept > 0 &&
      duration(one.oldest_age_seconds + one.kept_seconds),
    'Came in': one.received > 0 && count(one.received),
    'At the target': one.lag > 0 && counted(one.lag, 'record'),
    'Held up by': one.first_id && code(one.first_topic),
    'Last error': one.last_error,
    'Error at': one.last_error_milliseconds > 0 && day_and_clock(one.last_error_milliseconds),
  }),
  one.owner && one.kind !== 'history' && el('p', {}, connector_sum(one)),
  el('div', {class: 'bar'}, one.source && one.kind !== 'history' && [
    one.state !== 'paused' && connector_button(one.name, 'pause'),
    ['paused', 'blocked', 'retrying'].includes(one.state) && connector_button(one.name, 'resume'),
    one.first_id && skip_button(one),
    test_button(one.name, nodes),
    button('Try a message', () => perform(show_trial(one.name)), {disabled: !may('all')}),
    histories.length > 0 && replay_button(one.name, histories),
  ], one.source && button('Definition', () => perform(show_definition(one.name))),
  one.source !== 'file' && guarded_button('Remove',
    [code(one.name), ` is removed, and its ${one.kind === 'history' ? 'past' : 'backlog'} of `,
      `${counted(one.waiting + one.kept, 'message')} is `,
      'discarded. If a configuration file defines it too, that holds again and the backlog stays.'],
    () => api('DELETE', connector_path(one.name)), 'all'))));

/** @param {Place} place */
function connectors_view(place) {
  const [remarks, cards] = [el('div'), el('div', {class: 'cards'})];
  poll(place.signal, kConnectorsPauseMs, async () => {
    /** @type {Api.Page<Api.Connector>} */
    const {items, missing} = await api('GET', 'connectors');
    const {nodes} = await api('GET', 'cluster');
    patch(remarks, missing_notes(missing), role_note('steer connectors and dead letters') ||
      role_note('define or remove a connector', 'all'));
    const histories = items.filter((one) => one.kind === 'history').map((one) => one.name);
    patch(cards, items.length > 0 ? items.map((one) => connector_card(one, nodes, histories)) :
      card('No connector', note('Add one here, or as ', code('[[connector]]'), ' in the file.')));
  });
  return [
    el('div', {class: 'bar spread'},
      heading('Connectors', 'What goes to other systems, what waits, and what was not delivered.'),
      define_button()),
    remarks, cards, letters_card(place),
  ];
}
