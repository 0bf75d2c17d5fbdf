// Starts the page, and shows the view that the address names.

const kThemes = ['system', 'light', 'dark'];

/** @param {string} title @param {Record<string, Tab>} tabs These are by their addresses. */
const tabbed = (title, tabs) => ({title, names: Object.keys(tabs),
  make: (/** @type {Place} */ place) => [
    heading(title, tabs[place.name].text),
    el('nav', {class: 'tabs', 'aria-label': title}, Object.entries(tabs).map(([name, {tab}]) =>
      el('a', {href: `#/${name}`, 'aria-current': name === place.name && 'page'}, tab))),
    tabs[place.name].make(place),
  ]});

/**
 * The first name of each view is in the navigation.
 * @type {{title: string, names: string[], make: (place: Place) => Child}[]}
 */
const kViews = [
  {title: 'Overview', names: [''], make: overview_view},
  {title: 'Clients', names: Object.keys(kLists), make: list_view},
  {title: 'Retained', names: ['retained'], make: retained_view},
  tabbed('History', {history: kPastTab, delayed: kDelayedTab}),
  tabbed('Access', {users: kUsersTab, rules: kRulesTab, bans: kBansTab, flapping: kFlappingTab}),
  {title: 'Tenants', names: ['tenants'], make: tenants_view},
  {title: 'Connectors', names: ['connectors'], make: connectors_view},
  tabbed('System', {nodes: kNodesTab, shards: kShardsTab, listeners: kListenersTab,
    config: kConfigurationTab, log: kLogTab}),
  {title: 'Live', names: ['live'], make: live_view},
  {title: 'Explain', names: ['explain'], make: explain_view},
  {title: 'Trace', names: ['trace'], make: trace_view},
];

const preferences = storage('localStorage');
let visit = new AbortController();

/** Ends the polls, watches and traces of the view that is shown. */
function leave() {
  visit.abort();
  visit = new AbortController();
  patch(by_id('toast'));
}

/**
 * A narrow window shows the navigation only while the menu is open.
 * @param {boolean} is_open
 */
function set_menu(is_open) {
  by_id('menu').ariaExpanded = String(is_open);
}

/** @type {(title: string, content: Child) => void} */
function present(title, content) {
  document.title = `${title} · Godwit`;
  by_id('view').replaceChildren(...nodes_of(content));
  patch(by_id('views'), account.me && kViews.map((one) =>
    el('a', {href: `#/${one.names[0]}`, 'aria-current': one.title === title && 'page'},
      one.title)));
  set_menu(false);
  fit_tables();
  draw_account();
}

/** @returns {Place} */
function current_place() {
  const [, name = '', id = '', query = ''] =
    /^#\/([^/?]*)\/?([^?]*)\??(.*)/.exec(location.hash) ?? [];
  // Unlike decodeURIComponent, this takes a broken escape as text.
  const decoded = new URLSearchParams(`id=${id.replace(/[&+]/g, encodeURIComponent)}`).get('id');
  return {name, id: decoded ?? '', query: Object.fromEntries(new URLSearchParams(query)),
    signal: visit.signal};
}

function show_view() {
  if (!account.me) return;
  leave();
  const place = current_place();
  const view = kViews.find((one) => one.names.includes(place.name)) ?? kViews[0];
  present(view.title, view.make(place));
}

function draw_account() {
  const {me, token} = account;
  const theme = kThemes.find((one) => one === preferences.theme) ?? kThemes[0];
  const switch_theme = () => {
    preferences.theme = kThemes[(kThemes.indexOf(theme) + 1) % kThemes.length];
    draw_account();
  };
  document.documentElement.dataset.theme = theme;
  patch(by_id('account'),
    el('span', {class: 'note wide'}, me && `${me.name} · role ${kRoleNames[me.role]}`),
    button(`Theme: ${theme}`, switch_theme, {class: 'plain'}),
    me && token && button('Sign out', () => sign_out(), {class: 'plain'}));
}

/**
 * Throws a Problem if the node does not accept the token.
 * @param {string} token
 */
async function sign_in(token) {
  account.token = token;
  account.me = await api('GET', 'me');
  tab_storage.token = token;
  show_view();
}

/** @param {Problem} [reason] */
function sign_out(reason) {
  leave();
  account.me = null;
  account.token = '';
  delete tab_storage.token;
  present('Sign in', login_view(reason));
  by_id('view').querySelector('input')?.focus();
}

by_id('menu').onclick = () => set_menu(by_id('menu').ariaExpanded !== 'true');
by_id('views').onclick = () => set_menu(false);
new ResizeObserver(() => requestAnimationFrame(fit_tables)).observe(by_id('view'));
addEventListener('resize', fit_tables);
addEventListener('hashchange', () => {
  show_view();
  scrollTo(0, 0);
  by_id('view').focus({preventScroll: true});
});
addEventListener('pagehide', leave);
addEventListener('pageshow', ({persisted}) => persisted && show_view());

draw_account();
// Asks whether the stored token is good, or none is needed. Either answer ends the poll.
poll(visit.signal, 0, () => sign_in(account.token).catch((error) => {
  if (!has_status(error, 401) && !has_status(error, 403)) throw error;
  sign_out(account.token || error.status === 403 || error.is_of_sign_on ? error : undefined);
}));
