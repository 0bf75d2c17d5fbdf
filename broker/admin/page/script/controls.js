// The small parts of which the views are made.

const kToastMs = 6000;
const kRoleNames = {look: 'viewer', steer: 'operator', all: 'admin'};
const kRoles = Object.keys(kRoleNames);
const kSigns = {good: '✓', warn: '!', bad: '✕', quiet: '–'};

/** @param {Child[]} text */
const note = (...text) => el('p', {class: 'note'}, text);

/** @param {Child[]} text */
const code = (...text) => el('code', {}, text);

/** @type {(title: Child, ...content: Child[]) => HTMLElement} */
const card = (title, ...content) => el('section', {class: 'card'}, el('h2', {}, title), content);

/** @type {(title: Child, text: Child) => HTMLElement} */
const heading = (title, text) => el('hgroup', {}, el('h1', {}, title), note(text));

/**
 * Each tone has a sign, so that colour is never the only signal.
 * @param {Tone} tone
 */
const sign = (tone) => el('span', {class: `sign ${tone}`, 'aria-hidden': 'true'}, kSigns[tone]);

/** @type {(tone: Tone, text: Child) => HTMLElement} */
const badge = (tone, text) => el('span', {class: 'badge'}, sign(tone), text);

/** @type {(verdict: Verdict, ...more: Child[]) => HTMLElement} */
const banner = ({tone, title, text}, ...more) =>
  el('div', {class: `banner ${tone}`}, sign(tone),
    el('div', {}, el('h2', {}, title), el('p', {}, text), more));

/**
 * Lists the entries that have a value.
 * @param {Record<string, Child>} entries
 */
const facts = (entries) =>
  el('dl', {}, Object.entries(entries).map(([name, value]) =>
    (value || value === 0) && [el('dt', {}, name), el('dd', {}, value)]));

/** @param {Api.Missing[]} missing */
const missing_notes = (missing) => missing.map(({node, reason}) =>
  el('p', {class: 'note'}, badge('warn', `The part of ${node} is missing. ${reason}`)));

/** @param {string} client_id */
const client_link = (client_id) =>
  el('a', {href: `#/clients/${encodeURIComponent(client_id)}`}, client_id);

// --- acts ----------------------------------------------------------------------------------------

let toast_timer = 0;

/** @type {(tone: Tone, text: string) => void} */
function toast(tone, text) {
  clearTimeout(toast_timer);
  patch(by_id('toast'), badge(tone, text));
  toast_timer = setTimeout(() => patch(by_id('toast')), kToastMs);
}

/** @type {(label: Child, onclick: () => void, attributes?: Attributes) => HTMLButtonElement} */
const button = (label, onclick, attributes) =>
  el('button', {type: 'button', onclick, ...attributes}, label);

/** @param {Api.Role} role */
const may = (role) => kRoles.indexOf(account.me?.role ?? 'look') >= kRoles.indexOf(role);

/**
 * Says why a control is disabled.
 * @type {(act: string, role?: Api.Role) => Child}
 */
const role_note = (act, role = 'steer') => account.me && !may(role) &&
  note(`Your ${account.token ? 'token' : 'sign-on'} has the role ${kRoleNames[account.me.role]}. `,
    `To ${act}, it needs the role ${kRoleNames[role]}.`);

/**
 * Shows a modal dialog, and returns the function that closes it. Escape closes it too.
 * @type {(title: string, content: Child, buttons?: (close: () => void) => Child) => () => void}
 */
function show_dialog(title, content, buttons = (close) => button('Close', close)) {
  const dialog = el('dialog', {'aria-label': title});
  dialog.onclose = () => dialog.remove();
  const close = () => dialog.close();
  patch(dialog, el('h2', {}, title), content, el('div', {class: 'bar end'}, buttons(close)));
  by_id('view').append(dialog);
  dialog.showModal();
  return close;
}

/**
 * Makes a link to the whole of a row and to its acts, for which a phone has no room in the row.
 * @type {(label: Child, title: string, entries: Record<string, Child>, acts?: () => Child) => Child}
 */
const details_link = (label, title, entries, acts) => button(label, () =>
  show_dialog(title, facts(entries), (close) =>
    el('div', {class: 'bar end', onclick: ({target}) => target.type === 'button' && close()},
      acts?.(), button('Close', close, {autofocus: true}))), {class: 'link'});

/**
 * Tells the outcome of an act. An outcome that lacks nodes stays until it is closed.
 * @param {Api.Done | void} done
 */
function report(done) {
  if (!done) return;
  if (!done.missing?.length) return toast('good', done.message);
  show_dialog('Not confirmed by every node', [note(done.message), missing_notes(done.missing)]);
}

/** @param {Promise<Api.Done | void>} act */
const perform = (act) => act.then(report, (error) => toast('bad', text_of(error)));

/**
 * Makes a button for an act that cannot be undone. It asks first, and tells the outcome.
 * @param {string} label
 * @param {Child} consequence
 * @param {() => Promise<Api.Done | void>} act
 * @param {Api.Role} role
 */
function guarded_button(label, consequence, act, role = 'steer') {
  const ask = () => show_dialog(`${label}?`, el('p', {}, consequence), (close) => [
    button('Cancel', close),
    button(label, () => {
      close();
      perform(act());
    }, {class: 'danger'}),
  ]);
  return keyed(label, button(label, ask, {class: 'destructive', disabled: !may(role)}));
}

/** @type {(name: string, bytes: BlobPart) => void} */
function save_file(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes], {type: 'application/octet-stream'}));
  el('a', {href, download: name}).click();
  URL.revokeObjectURL(href);
}

// --- messages ------------------------------------------------------------------------------------

/** @param {Api.Message} message */
const payload_line = ({payload, payload_bytes, encoding, truncated}) => [
  payload_bytes === 0 && el('span', {class: 'tag'}, 'empty'),
  encoding === 'base64' && el('span', {class: 'tag'}, 'base64'),
  truncated && el('span', {class: 'tag'}, `start of ${size(payload_bytes)}`),
  code(payload),
];

/** @type {(message: Api.Message, more?: Record<string, Child>) => Child} */
const message_details = (message, more) => [
  facts({
    'Topic': code(message.topic),
    ...more,
    'QoS': `${message.qos}${message.retain ? ', retained' : ''}`,
    'Size': size(message.payload_bytes),
    'Expires': message.expires_in_seconds !== null && `in ${duration(message.expires_in_seconds)}`,
  }),
  message.payload && el('pre', {tabindex: 0, role: 'group', 'aria-label': 'Payload'},
    message.payload.split('\n').map((line) => [line, el('br')])),
  message.encoding === 'base64' && note('The payload is no text, and is shown in base64.'),
  message.truncated && note('Only the start of the payload is shown.'),
];
