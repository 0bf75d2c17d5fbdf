// Lists clients, sessions, queues and shared groups.

const kSearchDelayMs = 250;
const kLongestQueues = 100;

/** @param {{connected: boolean}} one */
const presence = ({connected}) =>
  (connected ? badge('good', 'connected') : badge('quiet', 'absent'));

/** @type {Column<{client_id: string}>} */
const kClientColumn =
  {title: 'Client id', class: 'grow', cell: (one) => client_link(one.client_id)};

/** @type {Column<Api.Connection>[]} */
const kConnectionColumns = [
  kClientColumn,
  {title: 'User', class: 'wide', cell: (one) => one.user},
  {title: 'Address', class: 'wide', cell: (one) => one.address},
  {title: 'Node', class: 'wide', cell: (one) => one.node},
  {title: 'Subscriptions', class: 'number wide', cell: (one) => count(one.subscriptions)},
  {title: 'Connected', class: 'number', cell: (one) => duration(one.connected_seconds)},
];

/** @type {Column<Api.Session>[]} */
const kSessionColumns = [
  kClientColumn,
  {title: 'User', class: 'wide', cell: (one) => one.user},
  {title: 'State', class: 'short', cell: presence},
  {title: 'Expires in', class: 'number wide', cell: ({expires_in_seconds: seconds}) =>
    (seconds === null ? '–' : duration(seconds))},
  {title: 'Subscriptions', class: 'number wide', cell: (one) => count(one.subscriptions)},
  {title: 'Queued', class: 'number', cell: (one) => count(one.queue.messages)},
];

/** @type {Column<Api.Backlog>[]} */
const kBacklogColumns = [
  kClientColumn,
  {title: 'State', class: 'short', cell: presence},
  {title: 'Queued', class: 'number', cell: (one) => count(one.messages)},
  {title: 'Size', class: 'number wide', cell: (one) => size(one.bytes)},
  {title: 'Unsent', class: 'number wide', cell: (one) => size(one.unsent_bytes)},
  {title: 'Dropped', class: 'number wide', cell: (one) => count(one.dropped)},
];

/** @type {Column<Api.Group>[]} */
const kGroupColumns = [
  {title: 'Group', class: 'grow', cell: (one) => code(one.filter)},
  {title: 'Members', class: 'number wide', cell: (one) => count(one.members)},
  {title: 'Connected', class: 'number', cell: (one) => count(one.connected)},
  {title: 'Waiting', class: 'number', cell: (one) => count(one.waiting_messages)},
];

/**
 * The API has no search for these lists, so the page searches what it gets.
 * @type {(path: string, key: string, fixed?: Arguments) => (query: Arguments) => Promise<any>}
 */
const searched_here = (path, key, fixed) => async ({search, ...query}) => {
  /** @type {Api.Page<any>} */
  const page = await api('GET', path, {...query, ...fixed});
  return {...page, items: page.items.filter((one) => one[key].includes(search ?? ''))};
};

/**
 * @type {Record<string, {tab: string, text: string, empty: () => Child, columns: Column<any>[],
 *   fetch_page: (query: Arguments) => Promise<Api.Page<any>>}>}
 */
const kLists = {
  clients: {
    tab: 'Connected',
    text: 'The clients that are connected to any node.',
    empty: () => ['No client is connected. This connects one: ', code("godwit sub -t '#'")],
    columns: kConnectionColumns,
    fetch_page: (query) => api('GET', 'clients', query),
  },
  sessions: {
    tab: 'Sessions',
    text: 'The stored sessions, also those of absent clients.',
    empty: () => ['No session is stored. This leaves one: ',
      code('godwit sub -i meter -c -q 1 -t hello -E')],
    columns: kSessionColumns,
    fetch_page: (query) => api('GET', 'sessions', query),
  },
  queues: {
    tab: 'Queues',
    text: `The ${kLongestQueues} longest queues. Sessions has the others.`,
    empty: () => 'No message waits for a client.',
    columns: kBacklogColumns,
    fetch_page: searched_here('queues', 'client_id', {limit: kLongestQueues}),
  },
  slow: {
    tab: 'Slow',
    text: `The ${kLongestQueues} connected clients that are furthest behind.`,
    empty: () => 'Every connected client keeps up.',
    columns: kBacklogColumns,
    fetch_page: searched_here('slow-subscribers', 'client_id', {limit: kLongestQueues}),
  },
  groups: {
    tab: 'Groups',
    text: 'The shared subscriptions, and what waits for them.',
    empty: () => ['No client subscribes to ', code('$share/NAME/FILTER'), '.'],
    columns: kGroupColumns,
    fetch_page: searched_here('groups', 'filter'),
  },
};

/** @param {Place} place */
function list_view({name, query, signal}) {
  const list = kLists[name];
  const table = new PagedTable(list.tab, list.columns, signal);
  const load = () => {
    if (signal.aborted) return;
    const values = values_of(search);
    remember(values);
    table.load((page) => list.fetch_page({...values, ...page}),
      Object.keys(values).length ? 'Nothing matches.' : list.empty());
  };
  const search = form(load,
    field('Search', 'search', query.search, {type: 'search'}),
    name === 'sessions' && choice('State', 'state',
      {'': 'All', connected: 'Connected', absent: 'Absent'}, query.state ?? ''),
    el('button', {}, 'Refresh'));
  let timer = 0;
  search.oninput = () => {
    clearTimeout(timer);
    timer = setTimeout(load, kSearchDelayMs);
  };
  load();
  return [
    heading('Clients', list.text),
    el('nav', {class: 'tabs', 'aria-label': 'Lists'}, Object.entries(kLists).map(([key, {tab}]) =>
      el('a', {href: `#/${key}`, 'aria-current': key === name && 'page'}, tab))),
    el('section', {class: 'card'}, search, table.element),
  ];
}
