// Shows the tabs of the view Clients, each of which is a list with a search.

const kSearchDelayMs = 250;
const kLongestQueues = 100;

/** @type {Column<Api.Connection>[]} */
const kConnectionColumns = [
  kClientColumn,
  kUserNameColumn,
  {title: 'Address', class: 'wide', key: (one) => one.address, cell: (one) => one.address},
  {title: 'Node', class: 'wide', key: (one) => one.node, cell: (one) => node_name(one.node)},
  number_column('Subscriptions', (one) => one.subscriptions, count, 'wide'),
  number_column('Connected', (one) => one.connected_seconds, duration),
];

/** @type {Column<Api.Session>[]} */
const kSessionColumns = [
  kClientColumn,
  kUserNameColumn,
  kStateColumn,
  number_column('Expires in', (one) => one.expires_in_seconds, duration, 'wide'),
  number_column('Subscriptions', (one) => one.subscriptions, count, 'wide'),
  number_column('Queued', (one) => one.queue.messages, count),
];

/** @type {Column<Api.Backlog>[]} */
const kBacklogColumns = [
  kClientColumn,
  kStateColumn,
  number_column('Queued', (one) => one.messages, count),
  number_column('Size', (one) => one.bytes, size, 'wide'),
  number_column('Unsent', (one) => one.unsent_bytes, size, 'wide'),
  number_column('Dropped', (one) => one.dropped, count, 'wide'),
];

/** @type {Record<string, List<any>>} */
const kLists = {
  clients: {
    tab: 'Connected',
    text: 'The clients that are connected to any node.',
    empty: () => ['No client is connected. This connects one: ', code("godwit sub -t '#'")],
    fields: (query) => [
      search_field('User', 'user', query),
      search_field('IP address', 'address', query),
      search_field('Node', 'node', query),
    ],
    columns: () => kConnectionColumns,
    fetch_page: (query) => api('GET', 'clients', query),
  },
  sessions: {
    tab: 'Sessions',
    text: 'The stored sessions, also those of absent clients. In a cluster, every client that ' +
      'subscribes has one.',
    empty: () => ['No session is stored. This leaves one: ',
      code('godwit sub -i meter -c -q 1 -t hello -E')],
    fields: (query) => [
      search_field('User', 'user', query),
      choice('State', 'state', {'': 'All', connected: 'Connected', absent: 'Absent'},
        query.state ?? ''),
    ],
    columns: () => kSessionColumns,
    fetch_page: (query) => api('GET', 'sessions', query),
  },
  subscriptions: kSubscriptionList,
  groups: kGroupList,
  queues: {
    tab: 'Queues',
    text: `The ${kLongestQueues} longest queues. Sessions has the others.`,
    empty: () => 'No message waits for a client.',
    is_ranked: true,
    columns: () => kBacklogColumns,
    fetch_page: searched_here('queues', ['client_id'], {limit: kLongestQueues}),
  },
  slow: {
    tab: 'Slow',
    text: `The ${kLongestQueues} connected clients that are furthest behind.`,
    empty: () => 'Every connected client keeps up.',
    is_ranked: true,
    columns: () => kBacklogColumns,
    fetch_page: searched_here('slow-subscribers', ['client_id'], {limit: kLongestQueues}),
  },
};

/** @param {Place} place */
function list_view(place) {
  const {name, id, query, signal} = place;
  if (id && name !== 'groups') return client_view(place);
  const list = id ? member_list(id) : kLists[name];
  const table = new PagedTable(list.tab, list.columns(() => load()), signal, list.is_ranked);
  const tabs = el('nav', {class: 'tabs', 'aria-label': 'Lists'});
  const load = () => {
    if (signal.aborted) return;
    const values = values_of(search);
    remember(values);
    // The choice of a tenant goes along to the other lists.
    patch(tabs, Object.entries(kLists).map(([key, {tab}]) => el('a',
      {href: with_query(`#/${key}`, {tenant: values.tenant}), 'aria-current': key === name && 'page'},
      tab)));
    table.load((page) => list.fetch_page({...values, ...page}),
      Object.keys(values).length ? 'Nothing matches.' : list.empty());
  };
  const search = form(load,
    search_field('Search', 'search', query, list.searches ?? 'Client id'), list.fields?.(query),
    !id && search_field('Tenant', 'tenant', query), el('button', {}, 'Refresh'));
  let timer = 0;
  search.oninput = () => {
    clearTimeout(timer);
    timer = setTimeout(load, kSearchDelayMs);
  };
  load();
  return [
    heading(id || 'Clients', list.text),
    tabs,
    el('section', {class: 'card'}, search, table.element, list.act && role_note(list.act)),
  ];
}
