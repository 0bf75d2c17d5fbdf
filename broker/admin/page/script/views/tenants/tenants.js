// Shows the tenants, or one of them, with their use beside their quotas.

const kTenantsPauseMs = 2000;
const kTenantsShown = 100;
const kNearQuota = 0.9;

/** @type {Record<string, Tone>} */
const kTenantTones = {active: 'good', suspended: 'warn', removing: 'warn', removed: 'quiet'};
const kTenantLists = {clients: 'Clients', sessions: 'Sessions', subscriptions: 'Subscriptions',
  groups: 'Shared groups', queues: 'Queues', slow: 'Slow', retained: 'Retained', delayed: 'Delayed'};

/** @typedef {Api.Tenant & {received: number | null, sent: number | null}} RatedTenant */

/**
 * Returns a function that adds the message rates since its last call. The counters are sums over
 * the nodes that answer, so a rate is unknown if those change, or if one has started anew.
 * @returns {(tenants: Api.Tenant[], missing: Api.Missing[]) => RatedTenant[]}
 */
function tenant_rater() {
  let last = {time_ms: 0, away: '', uses: new Map()};
  return (tenants, missing) => {
    const before = last;
    last = {time_ms: performance.now(), away: missing.map(({node}) => node).join(),
      uses: new Map(tenants.map(({name, use}) => [name, use]))};
    /** @type {(tenant: Api.Tenant, counter: 'received' | 'sent') => number | null} */
    const rate = ({name, use}, counter) => {
      const rise = use[counter] - before.uses.get(name)?.[counter];
      return rise >= 0 && before.away === last.away ?
        1000 * rise / (last.time_ms - before.time_ms) : null;
    };
    return tenants.map((one) => ({...one, received: rate(one, 'received'), sent: rate(one, 'sent')}));
  };
}

/**
 * Shows a figure, and its share of the quota if there is one.
 * @type {(used: number | null, quota: number, format: (value: number) => string) => Child}
 */
function quota_bar(used, quota, format) {
  if (!quota) return if_known(used, format);
  const share = (used ?? 0) / quota;
  const tone = share >= 1 ? 'bad' : share >= kNearQuota && 'warn';
  return el('div', {class: `quota ${tone || ''}`},
    el('span', {class: 'badge'}, tone && sign(tone),
      el('span', {}, if_known(used, format), el('span', {class: 'soft'}, ` of ${format(quota)}`))),
    svg('svg', {viewBox: '0 0 100 6', preserveAspectRatio: 'none', role: 'img',
      'aria-label': `${percent(share)} of the quota`},
    svg('rect', {width: 100, height: 6}), svg('rect', {width: 100 * Math.min(1, share), height: 6})));
}

/** @param {Api.Tenant} tenant */
const tenant_state = ({state}) => badge(kTenantTones[state] ?? 'bad', state);

/** @type {Column<RatedTenant>[]} */
const kTenantUseColumns = [
  {title: 'Connections', class: 'use',
    cell: ({use, quotas}) => quota_bar(use.connections, quotas.connections_max, count)},
  {title: 'Sessions', class: 'use wide',
    cell: ({use, quotas}) => quota_bar(use.sessions, quotas.sessions_max, count)},
  {title: 'Retained', class: 'use wide',
    cell: ({use, quotas}) => quota_bar(use.retained_bytes, quotas.retained_bytes_max, size)},
  {title: 'Received a second', class: 'use wide',
    cell: ({received, quotas}) => quota_bar(received, quotas.messages_per_second, rounded)},
  {title: 'Sent a second', class: 'number wide', cell: ({sent}) => if_known(sent, rounded)},
];

/** @type {Column<RatedTenant>[]} */
const kTenantColumns = [
  {title: 'Tenant', class: 'text',
    cell: ({name}) => keyed(name, el('a', {href: `#/tenants/${encodeURIComponent(name)}`}, name))},
  {title: 'State', cell: tenant_state},
  ...kTenantUseColumns,
  {title: 'Refused', class: 'number wide', cell: ({use}) =>
    count(use.refused_connections + use.refused_sessions + use.refused_retained)},
];

const no_tenants = () => el('div', {class: 'empty flow'},
  el('p', {}, 'There is no tenant, so all clients share one set of topics and client ids.'),
  el('p', {}, 'A tenant gives the clients of one customer their own, with quotas. Add one here, as ',
    code('[[tenant]]'), ' in the file, or with ', code("godwit ctl tenants set acme --user 'acme-*'")));

/** @param {Place} place */
function tenant_list({query, signal}) {
  const [listing, rated] = [el('div', {class: 'flow tenants'}), tenant_rater()];
  /** @type {Arguments} */
  let wanted = {search: query.search};
  const load = async () => {
    const asked = wanted;
    /** @type {Api.Page<Api.Tenant>} */
    const {items, next, missing} = await api('GET', 'tenants', {...asked, limit: kTenantsShown});
    if (asked !== wanted) return;
    const turn = (/** @type {string} */ label, /** @type {string | null} */ cursor) =>
      keyed(label, button(label, () => perform(show({...asked, cursor}))));
    patch(listing, items.length > 0 ? short_table('Tenants', kTenantColumns, rated(items, missing)) :
      asked.search || asked.cursor || next ? el('div', {class: 'empty'}, 'Nothing matches.') :
        no_tenants(),
    missing_notes(missing), Boolean(asked.cursor || next) && el('div', {class: 'bar end'},
      Boolean(asked.cursor) && turn('First page', null), next && turn('Next page', next)));
  };
  const show = (/** @type {Arguments} */ choice) => {
    wanted = choice;
    remember({search: choice.search});
    return load();
  };
  poll(signal, kTenantsPauseMs, load);
  return [
    el('div', {class: 'bar spread'},
      heading('Tenants', 'The customers of this cluster, and what each uses of its quotas.'),
      el('div', {class: 'bar'}, tenant_button(), former_tenant_button())),
    role_note('add or remove a tenant', 'all'),
    el('section', {class: 'card'},
      form(show, search_field('Search', 'search', query, 'Name'), el('button', {}, 'Show')), listing),
  ];
}

/** @param {RatedTenant} tenant */
function tenant_cards(tenant) {
  const {state, source, user, role, listener, mount, quotas, use} = tenant;
  const is_in_use = state === 'active' || state === 'suspended';
  return [
    card('Definition',
      facts({
        'State': tenant_state(tenant),
        'Mount': code(mount),
        'User': user && code(user),
        'Role': role && code(role),
        'Listener': listener && code(listener),
        'Takes': !user && !role && !listener && ['clients by ', code('tenants.attribute'), ' only'],
        'Source': source === 'file' ? 'the configuration file' : 'the store',
      }),
      el('div', {class: 'bar'}, is_in_use && source !== 'file' && tenant_button(tenant),
        is_in_use && suspension_button(tenant), source !== 'file' && tenant_removal_button(tenant)),
      source === 'file' && note('Change it in the file. To remove it, delete its table and reload first.'),
      state === 'removing' && note('If the removal was interrupted, repeat it.')),
    card('Use', facts({
      ...Object.fromEntries(kTenantUseColumns.map(({title, cell}) => [title, cell(tenant)])),
      'Bytes a second': quotas.bytes_per_second > 0 && `at most ${size(quotas.bytes_per_second)}`,
    })),
    card('Since the nodes started', facts({
      'Messages received': count(use.received),
      'Messages sent': count(use.sent),
      'Connections refused': count(use.refused_connections),
      'Sessions refused': count(use.refused_sessions),
      'Retained refused': count(use.refused_retained),
      'Delays by a rate': count(use.rate_delays),
    })),
  ];
}

/** @param {Place} place */
function tenants_view(place) {
  const {id: name, signal} = place;
  if (!name) return tenant_list(place);
  const [remarks, cards, rated] = [el('div'), el('div', {class: 'cards'}), tenant_rater()];
  poll(signal, kTenantsPauseMs, async () => {
    /** @type {Api.Tenant & {missing: Api.Missing[]} | null} */
    const tenant = await api('GET', tenant_path(name)).catch((error) => {
      if (has_status(error, 404) || has_status(error, 400)) return null;
      throw error;
    });
    patch(remarks, missing_notes(tenant?.missing ?? []));
    patch(cards, tenant ? rated([tenant], tenant.missing).map(tenant_cards) :
      card('No such tenant', note('No tenant has this name.')));
  });
  return [
    heading(name, ['One of the ', el('a', {href: '#/tenants'}, 'tenants'), '.']),
    role_note('suspend or resume a tenant') || role_note('change or remove a tenant', 'all'),
    remarks, cards,
    card('Its lists', el('div', {class: 'bar'}, Object.entries(kTenantLists).map(([list, label]) =>
      el('a', {class: 'button', href: with_query(`#/${list}`, {tenant: name})}, label)))),
  ];
}
