// Shows the figures of the whole cluster: their present values, and their plots.

const kPlotSpans = {'Last hour': kHistoryMs, 'Last 5 minutes': 300_000};

/** @param {number} cores */
const core_count = (cores) => cores.toFixed(cores < 10 ? 2 : 0);

/** A total has room for seven digits. */
const short_count = (/** @type {number} */ number) => (number < 1e7 ? count : rounded)(number);

/** @type {[string, Axis, Record<string, Series['value']>][]} */
const kTrends = [
  ['Messages a second', kCountAxis,
    {received: (one) => one.rates?.received, sent: (one) => one.rates?.sent}],
  ['Dropped and refused a second', kCountAxis,
    {dropped: (one) => one.rates?.dropped, refused: (one) => one.rates?.refused}],
  ['Queued messages', kCountAxis, {'all queues': (one) => one.queued_messages}],
  ['Clients', kCountAxis,
    {connected: (one) => one.connections, absent: (one) => one.absent_sessions}],
  ['Subscriptions', kCountAxis, {'all sessions': (one) => one.subscriptions}],
  ['Retained messages', kCountAxis, {'with $SYS': (one) => one.retained_messages}],
  ['CPU cores in use', linear_axis(core_count, 1000, 0.1),
    {total: (one) => one.rates?.cores, 'busiest node': (one) => one.rates?.cores_max}],
  ['Memory', kSizeAxis,
    {total: (one) => one.memory_bytes, 'largest node': (one) => one.memory_bytes_max}],
  ['Free disk space', kSizeAxis, {'fullest node': (one) => one.disk_free_bytes_min}],
];

/** @type {(survey: Survey, now: Sample) => Child} */
function totals({nodes, members}, now) {
  const is_unused = now.connections === 0 && nodes.items.every((one) => one.received === 0);
  /** @type {(view: string, value: string, label: string) => HTMLElement} */
  const total = (view, value, label) =>
    el('a', {href: `#/${view}`}, el('strong', {}, value), label);
  /** @type {(view: string, number: number | null, noun: string, rest?: string) => HTMLElement} */
  const amount = (view, number, noun, rest = '') =>
    total(view, if_known(number, short_count), inflected(number ?? 0, noun) + rest);
  return [
    el('div', {class: 'totals'},
      total('clients', short_count(now.connections), 'connected'),
      amount('sessions?state=absent', now.absent_sessions, 'session', ' stored for absent clients'),
      amount('subscriptions', now.subscriptions, 'subscription'),
      amount('queues', now.queued_messages, 'queued message'),
      amount('retained', now.retained_messages, 'retained message', ', with $SYS'),
      total('nodes', if_known(now.rates?.cores, core_count), 'CPU cores in use'),
      total('nodes', if_known(now.disk_free_bytes_min, size),
        members.length > 1 ? 'free on the fullest disk' : 'free on disk')),
    is_unused && el('p', {class: 'invite'}, 'No message has come yet. ',
      el('a', {href: '#/live'}, 'Publish one, and see it arrive')),
  ];
}

/** Says which part of the plots is incomplete. */
function trend_remark() {
  if (past.fault) return `The last hour cannot be loaded. ${past.fault}`;
  const most = Math.max(...past.samples.map((one) => one.nodes));
  // Nodes that start together may differ in their oldest step.
  const partial = past.shown().slice(1).filter((one) => one.nodes < most).at(-1);
  return partial && `Some values up to ${clock(partial.time_ms)} lack a node that was away, ` +
    'has started since, or keeps no history.';
}

/** @param {() => void} redraw It is called when the user has chosen another span. */
function make_trends(redraw) {
  const bar = el('div', {class: 'spans'});
  /** @type {Plot<Sample>[]} */
  const plots = kTrends.map(([, axis]) => new Plot(axis));
  const update = () => {
    patch(bar, Object.entries(kPlotSpans).map(([label, span_ms]) => button(label, () => {
      past.span_ms = span_ms;
      redraw();
    }, {class: 'link', 'aria-pressed': String(span_ms === past.span_ms)})), note(trend_remark()));
    kTrends.forEach(([title, , series], at) =>
      plots[at].show(title, Object.entries(series).map(([name, value]) => ({name, value})),
        past.shown()));
  };
  return {element: [bar, el('div', {class: 'plots'}, plots.map((one) => one.element))], update};
}
