// Shows the past messages of a history, and plots the numbers of one topic.

const kPastPayloadBytes = 1024;
const kPastPauseMs = 2000;
const kPastStarts = [['last-100', 'The last 100'], ['last-1000', 'The last 1,000'],
  ['-15m', '15 minutes ago'], ['-1h', 'An hour ago'], ['-24h', 'A day ago'], ['-7d', 'A week ago'],
  ['first', 'The first that is kept']];
const kValueDigits = new Intl.NumberFormat('en', {maximumSignificantDigits: 6});

/** @param {number} value */
const short_number = (value) => (value !== 0 && (Math.abs(value) >= 1e7 || Math.abs(value) < 1e-4) ?
  value.toExponential(2) : kValueDigits.format(value));

/**
 * It need not begin at 0, since a reading often moves little. Halves cannot overflow.
 * @type {Axis}
 */
const kValueAxis = (values) => {
  const [least, most] = [Math.min(...values) / 2, Math.max(...values) / 2];
  const step = 10 ** Math.max(-300, Math.floor(Math.log10(most - least || Math.abs(most) || 1)));
  const margin = most === least ? 1 : 0;
  const [low, high] = [Math.floor(least / step) - margin, Math.ceil(most / step) + margin];
  const marks = [2 * high, high + low, 2 * low].map((steps) =>
    Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, steps * step)));
  const [top, bottom] = [marks[0] / 2, marks[2] / 2];
  return {format: short_number, marks,
    height_of: (value) => (value / 2 - bottom) / (top - bottom || 1)};
};

/**
 * Returns the path of the first number in a JSON object, or else an empty one.
 * @type {(json: unknown, depth?: number) => string}
 */
function first_number_in(json, depth = 0) {
  const members = json && typeof json === 'object' && depth < 4 ? Object.entries(json) : [];
  for (const [name, value] of members) {
    const below = first_number_in(value, depth + 1);
    if (typeof value === 'number' || below) return below ? `${name}.${below}` : name;
  }
  return '';
}

/** @param {Api.Message} message */
function field_to_plot({payload}) {
  try {
    return first_number_in(JSON.parse(payload));
  } catch {
    return '';
  }
}

class PastPlot {
  element = el('div', {class: 'past'});
  /** @type {Plot<Api.Bucket & {time_ms: number}>} */
  #plot = new Plot(kValueAxis, {gap_ms: Number.MAX_VALUE, span_min_ms: 1});
  #remark = note();

  /** @param {string} title @param {Api.PastPlot} answer */
  show(title, {buckets, without_number, is_complete}) {
    const samples = buckets.map((one) => ({...one, time_ms: one.time_milliseconds}));
    /** @type {('mean' | 'min' | 'max')[]} */
    const names = buckets.some((one) => one.min !== one.max) ? ['mean', 'max', 'min'] : ['mean'];
    this.#plot.show(title,
      names.map((name) => ({name: names.length > 1 ? name : 'value', value: (one) => one[name]})),
      samples);
    patch(this.#remark, buckets.length === 0 && [code(title), ' has no number to plot. '],
      without_number > 0 && `Without such a number: ${counted(without_number, 'message')}. `,
      !is_complete && 'The plot ends early, because there is more than a request can read.');
    const parts = buckets.length > 0 ? [this.#plot.element, this.#remark] : [this.#remark];
    if (this.element.children.length !== parts.length) this.element.replaceChildren(...parts);
  }
}

/** @type {(query: Arguments) => Column<Api.PastMessage>[]} */
const past_columns = (query) => [
  {title: 'Time', cell: ({time, position, message}) =>
    button(clock_for(Date.parse(time))(Date.parse(time)), () => show_dialog('Past message',
      message_details(message, {'Time': time, 'Position': code(position)})), {class: 'link'})},
  {title: 'Topic', cell: ({message: {topic}}) =>
    el('a', {href: with_query('#/history', {...query, filter: topic, field: undefined})}, topic)},
  {title: 'Payload', cell: (one) => payload_line(one.message)},
];

/**
 * The last hundred are shown newest first, and are followed.
 * @type {(query: Record<string, string>, signal: AbortSignal) => Child}
 */
function past_of(query, signal) {
  const {name, filter = '#', start: wanted, until, field} = query;
  const path = (/** @type {string} */ after) => about('histories', name, after, 'name');
  const table = new PagedTable('Past messages', past_columns(query), signal);
  const plot = new PastPlot();
  /** @param {Arguments} more @returns {Promise<Api.Page<Api.PastMessage>>} */
  const read = (more) =>
    api('GET', path('/messages'), {filter, payload_bytes: kPastPayloadBytes, ...more});
  const gap = el('div');
  const start_of_what_is_left = async () => {
    try {
      if (wanted.startsWith('-')) await read({start: wanted, limit: 1});
      return wanted;
    } catch (error) {
      if (!has_status(error, 410)) throw error;
      gap.replaceChildren(note('The limits of the history, or a restore, may have taken messages ',
        'from this start on. This is what is left.'));
      return `kept:${wanted}`;
    }
  };
  const is_followed = wanted === 'last-100' && !until;
  const done = new AbortController();
  signal.addEventListener('abort', () => done.abort());
  /** @type {string | null | undefined} */
  let shown = null;
  poll(done.signal, kPastPauseMs, async () => {
    const newest = (await read({start: 'last-1', limit: 1})).items[0];
    if (newest?.position === shown) return;
    const start = await start_of_what_is_left();
    table.load(async (page) => {
      const answer = await read({start, until, ...page, ...(is_followed && {limit: 1000})});
      return is_followed && !answer.next ? {...answer, items: answer.items.reverse()} : answer;
    }, 'The history has no such message.');
    if (newest) {
      const {topic} = newest.message;
      const chosen = field ?? field_to_plot(newest.message);
      const title = chosen ? `${topic}: ${chosen}` : topic;
      // The table says why a start cannot be read.
      await api('GET', path('/plot'), {topic, field: chosen, start, until}).then(
        (answer) => plot.show(title, answer), (error) => {
          if (!has_status(error, 410)) throw error;
        });
    }
    shown = newest?.position;
    if (!is_followed) done.abort();
  });
  return [plot.element, el('section', {class: 'card'}, gap, table.element)];
}

/** @type {Tab} */
const kPastTab = {
  tab: 'Past messages',
  text: 'What was published, as far as a history keeps it.',
  make: ({query, signal}) => {
    const [choice_card, result] = [el('section', {class: 'card'}), el('div', {class: 'stack'})];
    const listed = new AbortController();
    let reading = new AbortController();
    signal.addEventListener('abort', () => [listed, reading].forEach((one) => one.abort()));
    const load = (/** @type {Record<string, string>} */ values) => {
      remember(values);
      reading.abort();
      reading = new AbortController();
      result.replaceChildren(...nodes_of(past_of(values, reading.signal)));
    };
    poll(listed.signal, kPastPauseMs, async () => {
      /** @type {Api.Page<Api.Connector>} */
      const {items} = await api('GET', 'histories');
      if (signal.aborted) return;
      if (items.length === 0) {
        return patch(choice_card, el('h2', {}, 'No history'),
          note('Add one here, or as a ', code('[[connector]]'), ' of the kind ', code('history'), '.'),
          define_button('history'));
      }
      listed.abort();
      const chooser = form(load, menu('History', 'name', items.map((one) => one.name), query.name),
        field('Topic or filter', 'filter', query.filter, {placeholder: '#'}),
        menu('From', 'start', kPastStarts, query.start),
        field('Until', 'until', query.until, {placeholder: '-2h, or a time'}),
        field('JSON field to plot', 'field', query.field, {placeholder: 'the first number'}),
        submit_button('Show'));
      choice_card.replaceChildren(chooser);
      load(values_of(chooser));
    });
    return [choice_card, result];
  },
};
